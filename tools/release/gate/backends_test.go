package gate

import (
	"path/filepath"
	"testing"
)

// backends are the modules below service that import internal packages of the main module.
var backends = []string{"pgdb", "redisdb", "sqldb"}

// TestReleasedBackends replays the kept paths of all records for a user who has upgraded only
// the main module, and still has the backends of one of the last releases.
func TestReleasedBackends(t *testing.T) {
	for _, release := range lastReleases {
		t.Run(release, func(t *testing.T) {
			source := sourceOf(t, release)
			now := newVersion(t, *checkout)
			user := now.in(t, "").workspace("kept", ".")
			for _, backend := range backends {
				user.goCommand("work", "use", filepath.Join(source, "service", backend))
			}
			for _, backend := range backends {
				a := aspectNamed("kept-" + backend)
				for _, file := range glob(t, releases, "*/facts/"+a.name+".txt") {
					record := filepath.Dir(filepath.Dir(file))
					t.Run(backend+"/"+filepath.Base(record), func(t *testing.T) {
						recorded := readFacts(t, file)
						observed := a.observe(now.in(t, a.folder(record)), recorded)
						report(t, record, a.name, recorded.changes(observed))
					})
				}
			}
		})
	}
}
