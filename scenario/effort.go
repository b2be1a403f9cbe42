package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/efforttext"
	"github.com/caulk-go/caulk/internal/smaller"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// checkNoViolation implements Want.NoViolation.
func checkNoViolation(w Want, r *explorer.Report) error {
	switch {
	case r.Verdict == explorer.Holds:
		return nil
	case r.Verdict != explorer.Incomplete || endedText(r) != "":
		return fmt.Errorf("the case wants no violation, but the verdict is %s%s", r.Verdict, endedText(r))
	case w.Proved != nil: // the proof fails if a property is untested
		return nil
	case len(r.Properties) == 0:
		return errors.New("the case checks nothing, because the system has no property: add one to System.Properties")
	}
	for _, p := range r.Properties {
		if p.Kind != model.KindSometimes.String() && !wasTested(r, p) {
			return fmt.Errorf("the property %q was never tested, because it applied to no state that was searched: "+
				"check its condition, search further, or name a smaller setting in Want.Proved", p.Name)
		}
	}
	return nil
}

// wasTested reports whether a property has applied to some state, in the system or in a smaller setting.
func wasTested(r *explorer.Report, p explorer.PropertyReport) bool {
	holdsIn := func(s explorer.SmallerSetting) bool { return slices.Contains(s.Holds, p.Name) }
	return p.Tested > 0 || r.Effort != nil && slices.ContainsFunc(r.Effort.Smaller, holdsIn)
}

// endedText names the limit that has ended a search, unless it defines what was to be searched.
func endedText(r *explorer.Report) string {
	for _, b := range r.Bounds {
		if !slices.Contains([]string{"effort", "depth", "boundary"}, b.Name) {
			return ", because the search was ended early (" + b.Name + ")"
		}
	}
	return ""
}

// prove implements Want.Proved. It returns a description of the failure, or "".
func prove(ctx context.Context, c Case, o explorer.Options) string {
	setting := smaller.Setting(c.Want.Proved)
	space, changed := smaller.New(&c.System, o.Algorithm, smaller.Sizes)
	if err := space.Check(setting); err != nil {
		return fmt.Sprint("Want.Proved: ", errors.Join(err, changed))
	}
	sys, err := space.System(setting)
	if err != nil {
		return fmt.Sprint("Want.Proved: ", err)
	}
	// A smaller setting need not reach what the large one must.
	isSometimes := func(p model.Property) bool { return p.Kind == model.KindSometimes }
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool {
		return isSometimes(p) || o.Properties != nil && !slices.Contains(o.Properties, p.Name)
	})
	complete := explorer.Options{
		Workers: o.Workers, MaxTime: o.MaxTime, MaxMemory: o.MaxMemory, HandlerTime: o.HandlerTime,
		Symmetry: o.Symmetry, Shift: o.Shift, CheapLabels: true,
	}
	proof, err := explorer.Explore(ctx, sys, complete)
	switch {
	case err != nil:
		return fmt.Sprintf("Want.Proved: the search with %s returned an error: %s", setting, err)
	case proof.Verdict != explorer.Holds:
		return fmt.Sprintf("Want.Proved: with %s, the verdict is not holds.\n%s", setting, describe(proof, &sys))
	}
	return ""
}

// effortLines describes what an effort has shown, if it has found no violation.
func effortLines(r *explorer.Report, sys *model.System) (lines []string) {
	if r.Effort == nil || r.Violation != nil {
		return nil
	}
	for _, p := range r.Properties {
		line := p.Name + ": " + string(p.Verdict)
		if text := efforttext.Property(r.Effort, p); text != "" {
			line += "; " + text
		}
		lines = append(lines, line)
	}
	if r.Verdict == explorer.Incomplete {
		lines = append(lines, "This is no proof. Searched: "+efforttext.Extent(r.Effort, sys)+". To search further, raise Options.Effort.")
	}
	for _, d := range efforttext.Doubts(r.Effort) {
		if r.Algo != "" {
			d.Text += ": " + trace.CommandLine(append([]string{"caulk", "explore"}, d.Flags...)...)
		}
		lines = append(lines, d.Text)
	}
	return lines
}
