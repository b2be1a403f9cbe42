package explorer

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// addCaveats adds the caveats that follow from the evidence of the searches of a system, to a report that is otherwise complete. It
// calls evidence only if there can be any.
func (r *Report) addCaveats(sys *model.System, evidence func() search.Evidence) {
	if r.Verdict == Violated || r.isCutShort() {
		return
	}
	e := evidence()
	for _, p := range r.Properties {
		declared := sys.Properties[slices.IndexFunc(sys.Properties, func(q model.Property) bool { return q.Name == p.Name })]
		if p.Tested == 0 && declared.Kind != model.KindSometimes { // it is untested, which is more than a caveat
			continue
		}
		r.doubtLooks(p, e.Properties[p.Name])
		r.doubtLoops(sys, p.Name, e.Loops[p.Name])
		r.doubtGoal(declared, p.Verdict, e.Properties[p.Name])
	}
	r.doubtWitnesses(e)
	r.doubtSystem(sys, e)
	r.doubtSample(sys, e)
}

// doubtWitnesses adds caveats if all properties are of the kind Sometimes and true at the start, so that no move can change the verdict.
func (r *Report) doubtWitnesses(e search.Evidence) {
	needsMoves := func(p PropertyReport) bool {
		return p.Kind != model.KindSometimes.String() || p.Verdict != Holds || len(p.Witness) > 0
	}
	if slices.ContainsFunc(r.Properties, needsMoves) {
		return
	}
	for _, p := range r.Properties {
		if e.Properties[p.Name].HasRead {
			r.addCaveat(CaveatTrivial, p.Name, "%q is true at the start, and no other property checks a move: ask for a state that the system has to reach", p.Name)
		}
	}
}

// isCutShort reports whether a limit has ended the search before it has tried what was asked for. Much has then not happened yet, and
// the verdict says why. Random walks always end at a limit.
func (r *Report) isCutShort() bool {
	return r.Walks == nil && r.EndedBy().IsEarly()
}

// doubtLooks adds the caveats for a property that has looked for something in vain.
func (r *Report) doubtLooks(p PropertyReport, looks property.Looks) {
	const roleCure = "correct the type, unless this setting lacks that role on purpose"
	switch {
	case looks.IsMistaken(): // it is untested
	case looks.Gap.Kind == property.Lasting && looks.HasRead:
		r.addCaveat(CaveatAbsentRole, p.Name, "a part of %q checks nothing here (%s): %s", p.Name, looks.Gap.Text, roleCure)
		r.Assumptions = append(slices.Clip(r.Assumptions), r.lastCaveat())
	case looks.Gap.Kind == property.Lasting:
		r.addCaveat(CaveatAbsentRole, p.Name, "%q checks nothing here (%s): %s", p.Name, looks.Gap.Text, roleCure)
	case looks.WhenGap.Kind >= property.Lasting:
		r.addCaveat(CaveatAbsentRole, p.Name, "the condition of %q looks for agents in vain (%s): %s", p.Name, looks.WhenGap.Text, roleCure)
	case looks.IsVacuous():
		r.addCaveat(CaveatIdleProperty, p.Name, "%q has had nothing to check (%s): make that happen in this setting, unless it must not", p.Name, looks.Gap.Text)
	}
}

// lastCaveat returns the text of the newest caveat, for the lists of a report that had this remark before there were caveats.
func (r *Report) lastCaveat() string { return r.Caveats[len(r.Caveats)-1].Text }

// doubtLoops adds a caveat for each type of agents that a property skips, although it contains a type over which the property loops.
func (r *Report) doubtLoops(sys *model.System, name string, loops []string) {
	var skipped []reflect.Type
	for i, node := range sys.Agents {
		t := node.StateType()
		if slices.Contains(loops, t.String()) || slices.Contains(skipped, t) {
			continue
		}
		parts := embedded(t, nil)
		found := slices.IndexFunc(parts, func(part reflect.Type) bool {
			return slices.Contains(loops, part.String()) || slices.Contains(loops, "*"+part.String())
		})
		if found >= 0 {
			skipped = append(skipped, t)
			r.addCaveat(CaveatSkippedAgent, name, "%q loops over the type %s, and so skips agent %d, whose type %s contains it: "+
				"loop over that type, too, unless the property is not meant for it", name, parts[found], i+1, t)
		}
	}
}

// embedded appends a type and all that it embeds to a list, without pointers.
func embedded(t reflect.Type, list []reflect.Type) []reflect.Type {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if slices.Contains(list, t) {
		return list
	}
	list = append(list, t)
	if t.Kind() != reflect.Struct {
		return list
	}
	for field := range t.Fields() {
		if field.Anonymous {
			list = embedded(field.Type, list)
		}
	}
	return list
}

// doubtGoal adds the caveats for a property that has no violation for a reason which its author may not expect.
func (r *Report) doubtGoal(p model.Property, verdict Verdict, looks property.Looks) {
	if looks.CannotStop {
		r.addCaveat(CaveatUnmetStop, p.Name, "%q says nothing about some states in which its goal is not met, because no fair run from there satisfies "+
			"its assumption that %s: assume that fewer moves stop, such as only faults and inputs", p.Name, p.Stop.Name)
	}
	if text := triviality(p, verdict == Holds, looks); text != "" && looks.HasRead {
		r.addCaveat(CaveatTrivial, p.Name, "%s", text)
		r.Notes = append(r.Notes, text)
	}
}

// triviality returns the text of a CaveatTrivial, or "".
func triviality(p model.Property, holds bool, looks property.Looks) string {
	// With Stop and without a name, it is the fairness of a step of a specification, whose goal is that When becomes false.
	needsGoal := p.Kind.Liveness() && p.Kind != model.KindLeadsTo && (p.Stop == nil || p.Stop.Name != "")
	switch {
	case holds && needsGoal && !looks.HasMetGoal:
		return fmt.Sprintf("the goal of %q is met in no state to which it applies, and it holds only because its When becomes false: correct the goal or the When", p.Name)
	case looks.HasLookedAhead:
		return ""
	case p.Kind == model.KindStep:
		return fmt.Sprintf("%q never reads the state after a move: compare it with the state before, or use Always", p.Name)
	case holds && p.Kind == model.KindEventually:
		return fmt.Sprintf("%q is true at the start, so no run had to reach it: if it must become true again, use EventuallyAlways or LeadsTo", p.Name)
	case holds && p.Kind == model.KindLeadsTo:
		return fmt.Sprintf("the goal of %q is already met wherever it is due, so no run had to reach it: let it be due earlier, or use Always", p.Name)
	}
	return ""
}

// doubtSystem adds the caveats for the parts of a system that the search has not put to the test.
func (r *Report) doubtSystem(sys *model.System, e search.Evidence) {
	if len(e.Prevented()) > 0 && !e.PreventsAll() {
		r.addCaveat(CaveatPreventedFault, "", "%s: weaken them, add agents, or do not allow that fault", preventedText(e.Evidence))
	}
	var idle []string
	for _, timer := range search.Timers(sys) {
		if !e.Expired[timer] {
			idle = append(idle, strconv.Quote(timer.Action)+" of "+sys.NameOf(timer.Agent))
		}
	}
	if idle != nil {
		r.addCaveat(CaveatIdleTimer, "", "no run lets the timer %s expire: %s", printable.Enumerate(idle, "or"), timerCure(sys))
	}
	if sys.Observer != nil && !e.HasRecorded {
		r.addCaveat(CaveatIdleObserver, "", "the observer has never recorded anything: let it see the events that the properties need, or remove it")
		r.Notes = append(r.Notes, r.lastCaveat())
	}
	if e.HasHalted {
		r.addCaveat(CaveatHalt, "", "an agent halts, and nothing was explored from there: %s", haltCure)
	}
}

const (
	haltCure = "give it a rule for what it has received"
	idleCure = "check that the receivers accept what is sent, unless they must ignore it"
)

// timerCure names what can keep a timer from expiring in a system.
func timerCure(sys *model.System) string {
	cures := []string{"correct its condition"}
	if _, isLimited := sys.Budgets[model.Timeouts]; isLimited {
		cures = append(cures, "allow more timeouts")
	}
	if sys.TimersLast {
		cures = append(cures, "do not let timers wait for messages that never pause")
	}
	return printable.Enumerate(append(cures, "allow the fault that it is for"), "or")
}

// doubtSample adds the caveats for what a search that is no proof has left open.
func (r *Report) doubtSample(sys *model.System, e search.Evidence) {
	if r.Verdict != Incomplete || r.Complete {
		return
	}
	hasMoved := r.Transitions > 0 || r.Effort != nil
	if hasMoved && !e.HasEffect {
		r.addCaveat(CaveatIdleMessages, "", "%s: %s", idleSampleText, idleCure)
	}
	for _, p := range r.Properties {
		if p.Kind == model.KindSometimes.String() && p.Verdict == Incomplete {
			r.addCaveat(CaveatUnreached, p.Name, "the search has not reached %q: search further, or check that the system can get there", p.Name)
		}
	}
	if r.Effort == nil {
		return
	}
	for _, p := range r.Properties {
		isLiveness := slices.ContainsFunc(sys.Properties, func(q model.Property) bool { return q.Name == p.Name && q.Kind.Liveness() })
		if p.Verdict == Incomplete && isLiveness {
			r.doubtLiveness(p.Name)
		}
	}
	r.doubtSmaller()
}

// doubtLiveness adds the caveats for a property of infinite runs that an effort has not decided.
func (r *Report) doubtLiveness(name string) {
	if slices.ContainsFunc(r.Effort.Stalls, func(s Stall) bool { return s.Property == name }) {
		r.addCaveat(CaveatStall, name, "%q seems to stall: follow the path of the stall, and fix it unless the goal is only far away", name)
	}
	// Most systems get stuck only after a fault. So a proof without some kind of fault needs a sample beside it.
	const cure = "search further, or prove it in a smaller setting with all kinds of faults"
	isSampled := r.Effort.SampledRuns[name] > 0
	proofs := slices.DeleteFunc(slices.Clone(r.Effort.Smaller), func(s SmallerSetting) bool { return !slices.Contains(s.Holds, name) })
	hasAllFaults := slices.ContainsFunc(proofs, func(s SmallerSetting) bool { return len(s.LacksFaults) == 0 })
	switch {
	case isSampled && len(proofs) == 0:
		r.addCaveat(CaveatUnprovedLiveness, name, "%q was sampled, but proved in no setting: %s", name, cure)
	case !isSampled && len(proofs) > 0 && !hasAllFaults:
		r.addCaveat(CaveatUnprovedLiveness, name, "%q was proved only without some faults, and no fair run was sampled: %s", name, cure)
	}
}

// doubtSmaller adds a caveat for each property that an effort has not proved, and that is violated in a smaller setting.
func (r *Report) doubtSmaller() {
	isSettled := map[string]bool{}
	for _, p := range r.Properties {
		isSettled[p.Name] = p.Verdict == Holds
	}
	for _, s := range slices.Backward(r.Effort.Smaller) {
		for _, name := range s.Violated {
			if !isSettled[name] {
				r.addCaveat(CaveatSmallerViolation, name, "%q is violated with %s: check that this setting is too small for the algorithm", name, smaller.Setting(s.Lowered))
			}
			isSettled[name] = true
		}
	}
}
