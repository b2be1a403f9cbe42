package group

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// maxAlone is the number of states up to which the host loads a checkpoint without the others. More
// could exceed its memory, and would delay a search that must end now.
const maxAlone = 1_000_000

// reportAlone returns the report of a search that a bound has ended while a process was missing. The
// states of that process are lost, so the report is that of the checkpoint o.Resume. Without one, or
// if it has more than most states, the report covers the start.
func reportAlone(sys model.System, o explorer.Options, bound explorer.Bound, most int64) (*explorer.Report, error) {
	o.MaxStates, o.MaxTime, o.Progress = 1, 0, nil
	if o.Checkpoint == o.Resume {
		o.Checkpoint = "" // it is up to date
	}
	covers := "only the start, because there was no checkpoint yet"
	var unsaved error
	if o.Resume != "" {
		saved, err := explorer.ReadCheckpoint(o.Resume)
		if err != nil {
			return nil, err
		}
		if saved.States <= most {
			r, err := explorer.Explore(context.Background(), sys, o)
			if r != nil { // otherwise, the memory limit does not allow it
				return endedBy(r, bound, "the states of the last checkpoint"), err
			}
		}
		covers = fmt.Sprintf("only the start, not the %s of the last checkpoint or any violations in them", printable.Plural(saved.States, "state"))
		if o.Checkpoint != "" {
			unsaved = &explorer.CheckpointError{File: o.Checkpoint, Err: errors.New("a process is missing")}
		}
		o.Resume, o.Checkpoint = "", ""
	}
	r, err := explorer.Explore(context.Background(), sys, o)
	if r == nil {
		return nil, err
	}
	return endedBy(r, bound, covers), errors.Join(err, unsaved)
}

// endedBy replaces the limit on states that reportAlone has set.
func endedBy(r *explorer.Report, bound explorer.Bound, covers string) *explorer.Report {
	i := slices.IndexFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == explorer.BoundStates })
	if i >= 0 {
		bound.Cut = r.Bounds[i].Cut
		r.Bounds[i] = bound
		r.Notes = append(r.Notes, "the search ended while it waited for a lost process; this report covers "+covers)
	}
	return r
}
