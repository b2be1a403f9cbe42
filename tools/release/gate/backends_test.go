package gate

import (
	"path/filepath"
	"testing"
)

// backends are the modules below service that import internal packages of the main module.
var backends = []string{"pgdb", "redisdb", "sqldb"}

// TestReleasedBackends replays the kept paths of the last releases for a user who has upgraded only
// the main module, and still has the backends of the release.
func TestReleasedBackends(t *testing.T) {
	for _, release := range lastReleases {
		t.Run(release, func(t *testing.T) {
			source := sourceOf(t, release)
			now := newVersion(t, *checkout)
			user := now.in(t, "").workspace("kept", ".")
			for _, backend := range backends {
				user.goCommand("work", "use", filepath.Join(source, "service", backend))
			}
			record := filepath.Join(releases, release)
			for _, backend := range backends {
				t.Run(backend, func(t *testing.T) {
					a := aspectNamed("kept-" + backend)
					recorded := readFacts(t, filepath.Join(record, "facts", a.name+".txt"))
					observed := a.observe(now.in(t, a.folder(record)), recorded)
					report(t, record, a.name, recorded.changes(observed))
				})
			}
		})
	}
}
