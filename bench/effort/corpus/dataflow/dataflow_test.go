package dataflow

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
	notOnce     = "records are published exactly once"
	wrongCount  = "published counts are exact"
	missingFile = "the latest checkpoint has its files"
)

// Commas separate the steps of a path. "6->1 ack 2" delivers a message, and "read 4" is a move of agent 4.
// Agent 1 is the coordinator, 2 the broker and 3 the file store; 4 and 5 are the sources, and 6 and 7 the workers.
// Triggers and barriers have the detail "attempt.checkpoint", and records have "attempt.position".
var paths = map[string]struct{ property, steps string }{
	"outcomes-not-persisted": {notOnce, reads(4, 6, "1.1") + triggers("1.1") + aligns("1.1", 6, 7) + `
		Duplicate 6->2 prepare 1,` + uploads(6, 1) + prepares(6, 1) + acks(1, 4, 5, 6, 7) + commits(6, 1) + `
		Restart 2, 6->2 prepare 1, failover 1,` + deploys(2, 6) + `6->3 fetch, 3->6 fetched, 6->2 settle 2,`},
	"late-ack-lowers-use": {missingFile, reads(4, 6, "1.1") + triggers("1.1") + aligns("1.1", 6, 7) +
		uploads(6, 1) + prepares(6, 1) + triggers("1.2") + aligns("1.2", 6, 7) +
		acks(2, 6) + acks(1, 6) + acks(2, 4, 5, 7) + `1->3 remove,`},
	"stale-files-restored": {wrongCount, reads(4, 6, "1.1") + reads(5, 7, "1.1") + triggers("1.1") + aligns("1.1", 6, 7) +
		uploads(6, 1) + prepares(6, 1) + uploads(7, 1) + prepares(7, 1) + acks(1, 4, 5, 6, 7) + `
		failover 1,` + deploys(2, 6) + `6->3 fetch, rescale 1,` + deploys(3, 4, 5, 6) + `3->6 fetched,` + settles(3, 6) +
		reads(4, 6, "3.1") + triggers("3.2") + aligns("3.2", 6) + uploads(6, 1) + prepares(6, 2) + acks(2, 4, 5, 6) + commits(6, 2)},
	"alignment-carries-over": {notOnce, `checkpoint 1, 1->4 trigger 1.1, read 4,` + triggers("1.2") + `
		4->6 barrier 1.1, 5->6 barrier 1.2, 4->7 barrier 1.1, 5->7 barrier 1.2,` + acks(2, 4, 5, 6, 7) + `
		failover 1,` + deploys(2, 4, 5, 6, 7) + settles(2, 6, 7) + reads(4, 7, "2.1") + reads(4, 6, "2.1") +
		triggers("2.3") + aligns("2.3", 6, 7) + uploads(6, 1) + prepares(6, 3) + uploads(7, 1) + prepares(7, 3) +
		acks(3, 4, 5, 6, 7) + commits(6, 3)},
	"compacted-table-last": {wrongCount, scaleDown + reads(4, 6, "2.1") + triggers("2.1") + aligns("2.1", 6) + prepares(6, 1) +
		reads(4, 6, "2.3") + triggers("2.2") + aligns("2.2", 6) + prepares(6, 2) + `compact 6, expire 1, expire 1,` +
		reads(4, 6, "2.5") + triggers("2.3") + aligns("2.3", 6) + uploads(6, 3) + prepares(6, 3) + `install 6,` +
		reads(5, 6, "2.4") + reads(5, 6, "2.5") + triggers("2.4") + aligns("2.4", 6) + uploads(6, 4, 5) + prepares(6, 4) +
		acks(4, 4, 5, 6) + commits(6, 4)},
	"checkpoint-id-reused": {notOnce, `checkpoint 1, 1->4 trigger 1.1, Restart 1,` + deploys(2, 4, 5, 6, 7) + settles(2, 6, 7) +
		reads(4, 6, "2.1") + `checkpoint 1, 4->1 ack 1, 1->4 trigger 2.1, 1->5 trigger 2.1,` + aligns("2.1", 6, 7) +
		uploads(6, 1) + prepares(6, 1) + acks(1, 5, 6, 7) + `
		failover 1,` + deploys(3, 4, 5, 6, 7) + `6->3 fetch, 3->6 fetched,` + settles(3, 6, 7) + reads(4, 6, "3.1") +
		triggers("3.2") + aligns("3.2", 6, 7) + uploads(6, 1) + prepares(6, 2) + acks(2, 4, 5, 6, 7) + commits(6, 2)},
	"retired-worker-ignored": {wrongCount, reads(5, 7, "1.1") + triggers("1.1") + aligns("1.1", 6, 7) +
		uploads(7, 1) + prepares(7, 1) + acks(1, 4, 5, 6, 7) + `
		rescale 1,` + deploys(2, 4, 5, 6) + `6->3 fetch, 3->6 fetched,` + settles(2, 6) + reads(4, 6, "2.1") + reads(4, 6, "2.2") +
		triggers("2.2") + aligns("2.2", 6) + uploads(6, 1) + prepares(6, 2) + acks(2, 4, 5, 6) + commits(6, 2)},
	"source-forgets-attempt": {notOnce, `rescale 1, Duplicate 1->4 deploy 2,` + deploys(2, 4, 5, 6) + settles(2, 6) + `
		checkpoint 1, 1->4 trigger 2.1, read 4,` + triggers("2.2") + `Restart 4,` + deploys(2, 4) + reads(4, 6, "2.1") + `
		4->6 data 2.2,` + aligns("2.2", 6) + uploads(6, 1) + prepares(6, 2) + acks(2, 4, 5, 6) + commits(6, 2)},
	"trigger-answered-twice": {notOnce, `checkpoint 1, Duplicate 1->4 trigger 1.1, 1->4 trigger 1.1, 1->5 trigger 1.1,` +
		aligns("1.1", 6, 7) + acks(1, 4) + `read 4, 1->4 trigger 1.1,` + acks(1, 4, 5, 6, 7) + scaleDown +
		reads(4, 6, "2.1") + reads(4, 6, "2.2") + triggers("2.2") + aligns("2.2", 6) + uploads(6, 1) + prepares(6, 2) +
		acks(2, 4, 5, 6) + commits(6, 2)},
	"forgets-by-position": {wrongCount, scaleDown + reads(4, 6, "2.1") + triggers("2.1") + aligns("2.1", 6) +
		uploads(6, 1) + prepares(6, 1) + acks(1, 4, 5, 6) + commits(6, 1) + `Duplicate 2->6 committed,` +
		reads(4, 6, "2.3") + triggers("2.2") + aligns("2.2", 6) + uploads(6, 2) + `2->6 committed, 2->6 committed,` +
		reads(5, 6, "2.3") + triggers("2.3") + aligns("2.3", 6) + uploads(6, 3) + prepares(6, 3) + acks(3, 4, 5, 6) + commits(6, 3)},
}

var scaleDown = "rescale 1," + deploys(2, 4, 5, 6) + settles(2, 6)

func reads(source, worker int, at string) string {
	return fmt.Sprintf("read %[1]d, %[1]d->%[2]d data %[3]s,", source, worker, at)
}

func triggers(id string) string {
	return "checkpoint 1," + each("1->%[2]d trigger %[1]s,", id, 4, 5)
}

func aligns(id string, workers ...int) string {
	return each("4->%[2]d barrier %[1]s, 5->%[2]d barrier %[1]s,", id, workers...)
}

func uploads(worker int, tables ...int) string {
	return each("%[1]d->3 upload %[2]d, 3->%[1]d uploaded %[2]d,", worker, tables...)
}

func prepares(worker, id int) string {
	return fmt.Sprintf("%[1]d->2 prepare %[2]d, 2->%[1]d prepared %[2]d,", worker, id)
}

func acks(id int, tasks ...int) string {
	return each("%[2]d->1 ack %[1]d,", id, tasks...)
}

func commits(worker, id int) string {
	return fmt.Sprintf("1->%[1]d completed %[2]d, %[1]d->2 commit,", worker, id)
}

func deploys(attempt int, tasks ...int) string {
	return each("1->%[2]d deploy %[1]d,", attempt, tasks...)
}

func settles(attempt int, workers ...int) string {
	return each("%[2]d->2 settle %[1]d, 2->%[2]d settled %[1]d,", attempt, workers...)
}

// each formats some steps once for each of the numbers.
func each(format string, first any, numbers ...int) string {
	var steps strings.Builder
	for _, n := range numbers {
		fmt.Fprintf(&steps, format, first, n)
	}
	return steps.String()
}

func TestOnlyTheMistakeViolatesAPropertyOnItsPath(t *testing.T) {
	for i, name := range Mistakes {
		t.Run(name, func(t *testing.T) {
			path := paths[name]
			var labels []string
			for step := range strings.SplitSeq(strings.TrimSuffix(path.steps, ","), ",") {
				labels = append(labels, label(step))
			}
			t.Logf("the path has %d moves", len(labels))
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
	if words[0] == "Duplicate" {
		return "Duplicate " + label(strings.Join(words[1:], " "))
	}
	if !strings.Contains(words[0], "->") {
		return strings.Join(words, " ")
	}
	words[0], words[1] = words[1], words[0]
	return "{" + strings.Join(words, ";") + "}"
}
