package ledger

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/internal/replay"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

const (
	truncation       = "no confirmed entry is cut off"
	underReplication = "entries are on an ack quorum"
)

// Commas separate the steps of a path. "2->4 add 1" delivers a message, and "sync 4" is a move of agent 4.
// Agent 1 is the store, 2 the writer and 3 the replicator; 4 to 7 are the bookies, and 8 and 9 recover the ledger.
const (
	confirmFirst = `append 2, 2->4 add 1, sync 4, 4->2 added 1, 2->5 add 1, sync 5, 5->2 added 1,`
	markLedger   = `recover 8, 8->1 get, 1->8 snapshot v1, 8->1 swap v1, 1->8 snapshot v2,`
	fence4And6   = `8->4 fence, sync 4, 4->8 fenced, 8->6 fence, sync 6, 6->8 fenced,`
)

var paths = map[string]struct{ property, steps string }{
	"reads-follow-change": {truncation, `append 2, append 2, append 2,
		2->4 add 1, 2->4 add 2, 2->4 add 3, sync 4, 4->2 added 1, 4->2 added 2, 4->2 added 3,
		2->5 add 1, 2->5 add 2, 2->5 add 3, sync 5, 5->2 added 1, 5->2 added 2, 5->2 added 3,` + markLedger + fence4And6 + `
		8->4 read 1, 4->8 found 1, replace 4 8, 8->4 read 2, 4->8 found 2,
		8->6 read 3, 6->8 missing 3, 8->7 read 3, sync 7, 7->8 missing 3,
		8->5 add 1, 5->8 added 1, 8->5 add 2, 5->8 added 2,
		8->7 add 1, 8->7 add 2, sync 7, 7->8 added 1, 7->8 added 2, 8->1 swap v2`},
	"complete-add-kept": {underReplication, `append 2, replace 4 2,
		2->4 add 1, sync 4, 4->2 added 1, 2->5 add 1, sync 5, 5->2 added 1, 2->1 swap v1, 1->2 snapshot v2`},
	"denials-carry-over": {truncation, `append 2, append 2,
		2->4 add 1, 2->4 add 2, sync 4, 4->2 added 1, 4->2 added 2,
		2->5 add 1, sync 5, 5->2 added 1, 2->6 add 2, sync 6, 6->2 added 2,` + markLedger + fence4And6 + `
		8->6 read 1, 6->8 missing 1, 8->4 read 1, 4->8 found 1, 8->5 read 2, sync 5, 5->8 missing 2,
		8->4 add 1, 4->8 added 1, 8->5 add 1, 5->8 added 1, 8->1 swap v2`},
	"cached-fence-acked": {truncation, `append 2, 2->4 add 1, sync 4, 4->2 added 1,` + markLedger + fence4And6 + `
		8->5 fence, 8->5 read 1, 5->8 missing 1, 8->6 read 1, 6->8 missing 1, 8->1 swap v2,
		Restart 5, 2->5 add 1, sync 5, 5->2 added 1`},
	"read-counts-as-ack": {underReplication, `append 2, 2->4 add 1,` + markLedger + fence4And6 + `
		8->4 read 1, 4->8 found 1, 8->6 add 1,
		recover 9, 9->1 get, 1->9 snapshot v2, 9->4 fence, 4->9 fenced, 9->6 fence, 6->9 fenced,
		9->6 read 1, 6->9 found 1, 9->4 add 1, 4->9 added 1,
		9->4 read 2, 4->9 missing 2, 9->6 read 2, 6->9 missing 2, 9->1 swap v2`},
	"conflict-drops-changes": {underReplication, confirmFirst + `
		append 2, replace 6 2, 2->1 swap v1, 2->4 add 2,
		recover 8, 8->1 get, 1->8 snapshot v2, 8->1 swap v2, 1->8 snapshot v3,
		8->4 fence, sync 4, 4->8 fenced, 8->5 fence, sync 5, 5->8 fenced,
		8->4 read 2, 4->8 found 2, replace 5 8, 8->4 add 2, 4->8 added 2, 8->6 add 2, sync 6, 6->8 added 2,
		8->4 read 3, 4->8 missing 3, 8->5 read 3, 5->8 missing 3,
		suspect 6 3, 3->1 get, 1->3 snapshot v3, 3->4 read 1, 4->3 found 1, 3->7 add 1, sync 7, 7->3 added 1,
		3->1 swap v3, 8->1 swap v3, 1->8 snapshot v4, 8->1 swap v4`},
	"next-version-is-own": {underReplication, `append 2, replace 6 2,` + markLedger + `
		2->1 swap v1, 1->2 snapshot v2, 2->4 add 1, sync 4, 4->2 added 1, 2->7 add 1, sync 7, 7->2 added 1`},
	"takeover-confirms-pending": {underReplication, `append 2, replace 4 2,
		2->4 add 1, sync 4, 4->2 added 1, 2->5 add 1, sync 5, 5->2 added 1, 2->1 swap v1,
		recover 8, 8->1 get, 1->8 snapshot v2, 8->1 swap v2, retry 2, 2->1 swap v1, 1->2 snapshot v3`},
	"reads-do-not-fence": {truncation, `append 2, 2->4 add 1, sync 4, 4->2 added 1,` + markLedger + fence4And6 + `
		8->5 read 1, 5->8 missing 1, 8->6 read 1, 6->8 missing 1, 8->1 swap v2, 2->5 add 1, sync 5, 5->2 added 1`},
	"unknown-is-denial": {truncation, confirmFirst + `Wipe 4,` + markLedger + `
		8->4 fence, 4->8 fenced, 8->6 fence, sync 6, 6->8 fenced,
		8->4 read 1, 4->8 unknown 1, 8->6 read 1, 6->8 missing 1, 8->1 swap v2`},
}

func TestOnlyTheMistakeViolatesAPropertyOnItsPath(t *testing.T) {
	for i, name := range Mistakes {
		t.Run(name, func(t *testing.T) {
			path := paths[name]
			var labels []string
			for step := range strings.SplitSeq(path.steps, ",") {
				labels = append(labels, label(step))
			}
			failures, untaken := replay.Follow(t, systemWith(t, i+1), labels, replay.ByLabel)
			if len(untaken) > 0 {
				t.Errorf("these steps are not taken: %q", untaken)
			}
			if !slices.ContainsFunc(failures, func(f stepper.Failure) bool { return f.Property == path.property }) {
				t.Errorf("the path has the violations %v, want one of %q", failures, path.property)
			}
			failures, _ = replay.Follow(t, systemWith(t, 0), labels, replay.ByLabel)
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

// label returns caulk's label for a step.
func label(step string) string {
	words := strings.Fields(step)
	if !strings.Contains(words[0], "->") {
		return strings.Join(words, " ")
	}
	words[0], words[1] = words[1], words[0]
	return "{" + strings.Join(words, ";") + "}"
}
