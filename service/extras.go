package service

import (
	"context"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/asagent"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

// Switches in the goroutines that a library starts would make the complete search of most tests
// far too large, and each random execution longer. The same is true of the orders of the maps that a service encodes: four keys
// have 24. So each of the two gets random executions of its own, after a search that has passed. They take nothing away from that search.

// The work for each is a share of that search, and enough for a small test.
const (
	extraOneIn                 = 8
	leastForExtra history.Work = 300_000
)

// extra describes a schedule.Extra.
type extra struct {
	kind    schedule.Extra
	isSeen  bool   // the first search has passed such a site
	subject string // of the notes on it
	choices string
	inPath  string // what a path with it also does
}

func extrasOf(seen schedule.Seen) []extra {
	return []extra{
		{
			kind:    schedule.LibrarySwitches,
			isSeen:  seen.LibraryGoroutines,
			subject: "goroutines that libraries start",
			choices: "their switches",
			inPath:  "switches in the goroutines that libraries start",
		},
		{
			kind:    schedule.IndirectRanges,
			isSeen:  seen.IndirectRanges,
			subject: "maps that reflect or an encoder visits",
			choices: "their orders",
			inPath:  "chooses the order in which reflect, encoding/gob or encoding/json/v2 visits a map",
		},
	}
}

// withExtras returns the verdict of such executions if they have a violation. Otherwise it adds
// notes to the first verdict, and returns that.
func withExtras(ctx context.Context, name string, first *verdict.Verdict) *verdict.Verdict {
	test, before := first.Env.Test, first.Env.Options
	wantsStates := before.Graph != explorer.NoGraph || before.Cover || before.Depth != nil
	canSample := test.Takes(setup.Sampling) && !wantsStates && verdict.Passes(first.Report)
	if !canSample {
		return first
	}
	for _, x := range extrasOf(test.Host.Control.Seen()) {
		if !x.isSeen {
			continue
		}
		if violated := x.sample(ctx, name, first); violated != nil {
			return violated
		}
	}
	return first
}

// sample returns the verdict of random executions with the extra if they have a violation. Otherwise it adds
// a note to the first verdict, and returns nil.
func (x extra) sample(ctx context.Context, name string, first *verdict.Verdict) *verdict.Verdict {
	test, before := *first.Env.Test, first.Env.Options
	test.Extra = x.kind
	test.Effort, test.Unit = 1, max(first.Work/extraOneIn, leastForExtra)
	test.Complete, test.SlowEffort, test.Slow = nil, nil, nil
	o := explorer.Options{Search: explorer.Random, Seed: before.Seed, Properties: before.Properties, HandlerTime: before.HandlerTime, MaxMemory: before.MaxMemory}
	if before.MaxTime > 0 {
		o.MaxTime = (before.MaxTime - time.Since(first.Env.Began)) / 2 // the rest is for the report
	}
	if o.MaxTime < 0 {
		return nil
	}
	defer test.Host.Control.KeepSeen()()
	v, err := decide(ctx, test, o)
	if err == nil && v.Violation != nil {
		err = test.Explain(asagent.CompleteReport(ctx, name, v))
	}
	subject := x.subject + ": " + x.choices
	var note string
	switch {
	case err != nil: // nobody has asked for these choices, so the code need not be fit for them
		note = "not checked: " + subject + " could not be tried: " + printable.FirstLine(err.Error())
	case v.Violation != nil:
		v.Report.Notes = append(v.Notes(), "note: this path also "+x.inPath)
		return v
	default:
		note = "only sampled: " + subject + " were tried in " + printable.Plural(int64(v.Samples.Executions), "more random execution")
	}
	first.Report.Notes = append(first.Report.Notes, note)
	return nil
}
