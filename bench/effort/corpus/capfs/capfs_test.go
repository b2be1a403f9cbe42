package capfs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/internal/replay"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

const (
	lost  = "synced records are stored"
	stale = "caches are coherent"
)

// Commas separate the steps of a path, which are in the notation of replay.ByPrefix.
// Agent 1 is the metadata server, 2 the monitor and 3 the store of file 0; 5, 6 and 7 are the clients.
var paths = map[string]struct{ property, steps string }{
	"redirtied-page-cleaned":    {lost, calls(5, "append") + `5 flush 0, 5 append 0,` + writes(5)},
	"truncation-skips-recovery": {stale, calls(5, "append") + `1 restarts,` + claims(6) + `6 truncate 0, 6>1 request,`},
	"applied-writes-forgotten": {lost, calls(5, "append") + `5 flush 0, 5 retry,` + writes(5) + `
		5 append 0, 5 flush 0, 5>3 access {3, 3>5 written, 3 restarts, 5>3 access {2,`},
	"claim-omits-revoked": {stale, calls(5, "append") + `6 read 0, 6>1 request, 1>5 update, 1 restarts,` + claims(5, 6, 7) + `
		6>1 request, 1>6 update,` + fetches(6) + writes(5)},
	"release-of-old-term": {stale, calls(5, "read") + `5 drop 0, 1 restarts,` + claims(5, 6, 7) + calls(5, "read") + `
		5>1 release,` + calls(6, "append") + `6 flush 0,` + writes(6)},
	"barrier-not-persisted": {stale, calls(5, "append") + `5 flush 0,` + evicts(5) + `1 restarts,` + claims(6, 7) +
		calls(6, "read") + writes(5)},
	"late-reply-lowers-barrier": {stale, calls(5, "append") + `5 flush 0, 1 evict 7, 1>2 block,` + evicts(5) + `
		2>1 blocked, 2>3 clusterMap {1,` + calls(6, "read") + writes(5)},
	"waiting-not-rechecked": {stale, calls(5, "append") + evicts(7) + `5 read 1, 5>1 request, 1>5 update, 5 flush 0,` + evicts(5) +
		asks(6, "read") + `6>3 access, 5>3 access, 2>3 clusterMap {2, 3>6 fetched, 3>5 written,`},
	"read-of-old-session": {stale, asks(5, "read") + `5>3 access, 5 restarts, 5>1 open, 1>5 welcome, 1>2 block, 2>1 blocked,
		2>3 clusterMap,` + calls(6, "append") + `5 read 0, 5>1 request, 1>6 update,` + writes(6) + `
		6>1 release, 1>5 update, 3>5 fetched,`},
	"blocklist-entry-replaced": {stale, `5 restarts, 5>1 open, 1>5 welcome,` + calls(5, "append") + `5 flush 0,
		1 evict 5, 1>2 block {{5 2, 2>1 blocked, 1>2 block, 2>3 clusterMap {2,` + calls(6, "read") + writes(5)},
}

// asks starts a call on file 0, and gets its capability.
func asks(client int, call string) string {
	return fmt.Sprintf("%[1]d %[2]s 0, %[1]d>1 request, 1>%[1]d update,", client, call)
}

func calls(client int, call string) string {
	return asks(client, call) + fetches(client)
}

func fetches(client int) string {
	return fmt.Sprintf("%[1]d>3 access, 3>%[1]d fetched,", client)
}

func writes(client int) string {
	return fmt.Sprintf("%[1]d>3 access, 3>%[1]d written,", client)
}

func evicts(client int) string {
	return fmt.Sprintf("1 evict %[1]d, 1>2 block {{%[1]d, 2>1 blocked {{%[1]d,", client)
}

func claims(clients ...int) string {
	var steps strings.Builder
	for _, id := range clients {
		fmt.Fprintf(&steps, "1>%[1]d welcome, %[1]d>1 claim,", id)
	}
	return steps.String()
}

func TestOnlyTheMistakeViolatesAPropertyOnItsPath(t *testing.T) {
	for i, name := range Mistakes {
		t.Run(name, func(t *testing.T) {
			path := paths[name]
			steps := strings.Split(strings.TrimSuffix(path.steps, ","), ",")
			failures, untaken := replay.Follow(t, systemWith(t, i+1), steps, replay.ByPrefix(model.Bag))
			if len(untaken) > 0 {
				t.Errorf("these steps are not taken: %q", untaken)
			}
			if !slices.ContainsFunc(failures, func(f stepper.Failure) bool { return f.Property == path.property }) {
				t.Errorf("the path has the violations %v, want one of %q", failures, path.property)
			}
			failures, _ = replay.Follow(t, systemWith(t, 0), steps, replay.ByPrefix(model.Bag))
			if len(failures) > 0 {
				t.Errorf("the correct design has the violations %v", failures)
			}
		})
	}
}

// systemWith returns the system with a mistake, or the correct one for 0.
func systemWith(t *testing.T, mistake int) model.System {
	t.Helper()
	sys, err := Algorithm.System(model.Config{Params: map[string]int{"mistake": mistake}})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}
