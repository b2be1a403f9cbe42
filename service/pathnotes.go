package service

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// violationNotes names the rules by which a path can differ from what a real clock allows, and the jobs that it lacks.
func violationNotes(t *search.Test, r *search.Result) []string {
	lines := []string{}
	if r.Met&rules.LoopParked != 0 {
		lines = append(lines, fmt.Sprintf("note: after %s, a loop was held in its call while time passed, as if that were slow; "+
			"to give it more turns, raise %s", turnsText(t, r.Patience), turnFields))
	}
	if r.Met&rules.PauseCut != 0 {
		lines = append(lines, "note: a loop starts a goroutine for each call, so only the time of a few dozen of its turns has passed")
	}
	if r.Report.Violation.Property == process.Handled && slices.ContainsFunc(r.Path.Last.Jobs, func(j rules.Job) bool { return j.Queues != 0 }) {
		lines = append(lines, "note: a worker has a turn only while a message is visible; one that acts on an empty queue must loop in Do")
	}
	if r.InstantCalls {
		lines = append(lines, "note: on this path, calls take no time, so the clock reads the same before and after one")
	}
	return append(lines, blockedJobs(t.Jobs, r.Path.Last.Jobs)...)
}

// blockedJobs returns a note for each job that waits for one which has failed for good.
func blockedJobs(specs []rules.JobSpec, jobs []rules.Job) (lines []string) {
	hasFailed := func(k int) bool { return jobs[k].Phase == rules.Done && !jobs[k].Succeeded() && jobs[k].Queues == 0 }
	for j, spec := range specs {
		i := slices.IndexFunc(spec.After, hasFailed)
		if i >= 0 && jobs[j].Phase == rules.Unstarted {
			lines = append(lines, fmt.Sprintf("note: %s never starts, because %s has not succeeded (Job.After)", spec.Name, specs[spec.After[i]].Name))
		}
	}
	return lines
}
