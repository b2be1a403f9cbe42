package effort

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// A proof of a fix means little in a setting that is too small to have the bug. So Descend finds small settings in which the broken
// twin still fails, and Prove searches the fixed twin in those.

// Failure is a setting in which a broken twin violates a property.
type Failure struct {
	Lowered smaller.Setting
	Moves   int
	Script  hunt.Script
}

// twins contains the questions about a broken and a fixed twin. They share their work, and check only one property.
type twins struct {
	broken, fixed *effort
	property      string // "" for a panic
}

// only returns an effort for a property of a question. Any search can find a panic.
func only(q Question, name string) *effort {
	q.Properties = slices.DeleteFunc(slices.Clone(q.Properties), func(p model.Property) bool {
		if name == "" {
			return !isSafety(p)
		}
		return p.Name != name
	})
	return newEffort(q)
}

// Descend returns ever smaller settings in which a broken twin violates a property, as it does in the decisive search of an answer. The first
// is the setting of that search. It lowers one value at a time, within the work of the question about the broken twin.
func Descend(broken, fixed Question, found *Answer, name string) ([]Failure, error) {
	t := &twins{only(broken, name), only(fixed, name), name}
	first, _ := t.failureIn(found.Decisive, found.Lowered)
	failures := []Failure{first}
	axes := broken.Space.Axes()
	limit := broken.Work / search.Work(len(axes)+1) // most axes end with one search that finds nothing
	for _, axis := range axes {
		for t.broken.Spent+t.fixed.Spent < broken.Work {
			next, isLower, err := t.lower(failures[len(failures)-1], axis, limit)
			if err == errDone {
				return failures, nil
			}
			if err != nil {
				return nil, err
			}
			if !isLower {
				break
			}
			failures = append(failures, next)
		}
	}
	return failures, nil
}

// lower returns a failure with a lower value on an axis. It first tries the lowest values that the known path fits, which costs almost
// nothing, and then searches the next lower one.
func (t *twins) lower(from Failure, axis smaller.Axis, limit search.Work) (_ Failure, isLower bool, err error) {
	with := func(value int) smaller.Setting {
		setting := smaller.Setting{}
		maps.Copy(setting, from.Lowered)
		setting[axis.Name] = value
		return setting
	}
	current, isLowered := from.Lowered[axis.Name]
	if !isLowered {
		current = axis.Top
	}
	if current > from.Moves+1 { // the path cannot spend more of a budget, and hardly needs more of anything else
		for value := axis.Least; value <= from.Moves; value++ {
			if next, fails, err := t.try(with(value), from.Script, 0); fails || err != nil {
				return next, fails, err
			}
		}
		if axis.IsBudget {
			return Failure{}, false, nil
		}
	}
	for value := current - 1; value >= axis.Least; value-- {
		if t.isValid(with(value)) { // an algorithm can refuse some values, such as even ones
			return t.try(with(value), from.Script, limit)
		}
	}
	return Failure{}, false, nil
}

func (t *twins) isValid(setting smaller.Setting) bool {
	for _, space := range []*smaller.Space{t.broken.Space, t.fixed.Space} {
		if _, err := space.System(setting); err != nil || space.Check(setting) != nil {
			return false
		}
	}
	return true
}

// try reports whether the broken twin fails in a setting: by the moves of a script or, unless work is 0, in a search. A path on which
// the fixed twin fails, too, only shows that the setting is too small for the algorithm.
func (t *twins) try(setting smaller.Setting, script hunt.Script, work search.Work) (_ Failure, fails bool, err error) {
	if !t.isValid(setting) {
		return Failure{}, false, nil
	}
	sys, _ := t.broken.Space.System(setting)
	s, err := t.broken.follow(&sys, script)
	failure, fails := t.failureIn(s, setting)
	if !fails && work > 0 && err == nil {
		var a *Answer
		a, err = t.broken.spendOn(&sys, work, []Turn{{AsAsked, 1.0 / 3}, {Hunt, 1}})
		if a != nil {
			failure, fails = t.failureIn(a.Decisive, setting)
		}
	}
	if err != nil || !fails {
		return Failure{}, false, fatal(err)
	}
	other, _ := t.fixed.Space.System(setting)
	s, err = t.fixed.follow(&other, failure.Script)
	return failure, s != nil && !isViolated(s), fatal(err)
}

// fatal returns an error that must end the work. Others only make a setting useless; see searchEach.
func fatal(err error) error {
	if err == errDone || isHang(err) {
		return err
	}
	return nil
}

// failureIn returns the violation of the property in a search, which can be nil. One that only a lowered budget of timeouts causes is none.
func (t *twins) failureIn(s *search.Search, setting smaller.Setting) (_ Failure, ok bool) {
	if s == nil {
		return Failure{}, false
	}
	if t.property == "" && s.Panic != nil {
		script := hunt.ScriptOfPanic(s)
		return Failure{setting, script.Len(), script}, true
	}
	i := slices.IndexFunc(s.Checker.Properties, func(p property.Property) bool { return p.Name == t.property && p.Violated() })
	if i < 0 || (setting.LowersTimeouts() && s.RestsOnTimeouts(&s.Checker.Properties[i])) {
		return Failure{}, false
	}
	script := hunt.ScriptOf(s, i)
	return Failure{setting, script.Len(), script}, true
}

// spendOn spends a part of the work on another system. The error is errDone if a limit or an interrupt has ended it.
func (e *effort) spendOn(sys *model.System, work search.Work, schedule []Turn) (*Answer, error) {
	q := e.Question
	q.System, q.Properties, q.Work, q.Schedule, q.Hints = sys, sameIn(sys, e.Properties), work, schedule, nil
	q.Symmetry = false // the declared symmetry is used where it works
	q.Spare = 0        // the permission for concurrent calls is that of e.System
	a, err := Spend(q)
	if err != nil {
		e.Spent += work
		return nil, err
	}
	e.Spent += a.Spent
	if a.Cut != nil && a.Cut.Name != search.OutOfMemory {
		return a, errDone
	}
	return a, nil
}

// Proof is a setting of a Failure, with the answer that has decided the fixed twin there.
type Proof struct {
	Failure
	System *model.System
	Answer *Answer
}

// Prove searches a fixed twin completely in the smaller settings of some failures, from the last to the first, as long as the work
// lasts. It returns the largest proof, or nil; and the paths on which the fixed twin fails in such a setting.
func Prove(fixed Question, failures []Failure, name string) (proof *Proof, doubts []hunt.Script, err error) {
	e := only(fixed, name)
	schedule := []Turn{{AsAsked, 1.0 / 30}, {Symbolically, 1.0 / 4}, {OnSet, 1.0 / 4}, {Completely, 1}}
	for _, f := range slices.Backward(failures) {
		sys, err := e.Space.System(f.Lowered)
		if err != nil || len(f.Lowered) == 0 || e.Spent >= e.Work {
			break
		}
		a, err := e.spendOn(&sys, e.Work-e.Spent, schedule)
		switch {
		case err != nil && err != errDone:
			return proof, doubts, fatal(err)
		case a.Decisive != nil && isViolated(a.Decisive):
			if doubt, ok := (&twins{property: name}).failureIn(a.Decisive, f.Lowered); ok {
				doubts = append(doubts, doubt.Script)
			}
		case a.IsProved, a.Decisive != nil && isProved(a.Decisive):
			proof = &Proof{f, &sys, a}
		default: // a larger setting takes still more work
			return proof, doubts, nil
		}
	}
	return proof, doubts, nil
}

// Widen returns a proof in the largest setting in which the broken twin fails: among those that the effort on the whole fixed twin
// has proved, and that of a known proof, which can be nil. It has a third of each twin's work.
func Widen(broken, fixed Question, known *Proof, proved []Smaller, failures []Failure, name string) (*Proof, error) {
	proved = slices.DeleteFunc(slices.Clone(proved), func(s Smaller) bool {
		holdsForAny := name == "" && s.Holds != nil
		isProof := slices.Contains(s.Holds, name) || holdsForAny
		if known == nil {
			return !isProof
		}
		isLarger := s.Lowered.Includes(known.Lowered) && !known.Lowered.Includes(s.Lowered)
		return !isProof || !isLarger
	})
	slices.SortStableFunc(proved, func(a, b Smaller) int { return cmp.Compare(b.States, a.States) })
	t := &twins{only(broken, name), only(fixed, name), name}
	fixed.Work /= 3
	for _, s := range proved {
		left := broken.Work/3 - t.broken.Spent
		failure, fails, err := t.tryAll(s.Lowered, failures, max(0, left/2))
		if err != nil {
			return known, hang(err)
		}
		if fails {
			// The effort keeps no search of a smaller setting, and the report needs one.
			proof, _, err := Prove(fixed, []Failure{failure}, name)
			return cmp.Or(proof, known), err
		}
	}
	return known, nil
}

// tryAll is try with the scripts of some failures, from the last to the first, and then with a search.
func (t *twins) tryAll(setting smaller.Setting, failures []Failure, work search.Work) (_ Failure, fails bool, err error) {
	for _, f := range slices.Backward(failures[1:]) {
		if found, fails, err := t.try(setting, f.Script, 0); fails || err != nil {
			return found, fails, err
		}
	}
	return t.try(setting, failures[0].Script, work)
}

// isProved reports whether a search has proved all its properties, and not only without faults.
func isProved(s *search.Search) bool {
	isOpen := func(p *property.Property) bool { return !holds(s, p) }
	return s.IsComplete() && !s.Checker.Any(isOpen) && !s.Checker.Evidence().PreventsAll()
}
