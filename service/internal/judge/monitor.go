package judge

import (
	"errors"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Monitor evaluates some properties on the states of one table, and remembers the results.
type Monitor struct {
	Rules *rules.Rules

	// MinPatience is the patience of the waits that Execution.Next returns. Strategies give no wait less.
	MinPatience rules.Patience

	// MustStop ends the executions early. It can be nil.
	MustStop func(e *Execution) bool

	judge       *Judge
	selected    []int
	followsRuns bool // one of them is about moves or runs
	snapshots   map[string]*snapshot
	steps       map[step]error
	ends        map[*snapshot]string // see unmetAtEnd
	key         []byte
}

// step is a property of moves, and a move as it sees it.
type step struct {
	property      int
	before, after *snapshot
}

// Monitor returns a monitor of the properties that Select returns for some names.
func (j *Judge) Monitor(r *rules.Rules, names []string) *Monitor {
	m := &Monitor{Rules: r, judge: j, selected: j.Select(names), snapshots: map[string]*snapshot{}, steps: map[step]error{}}
	m.ends = map[*snapshot]string{}
	m.followsRuns = slices.ContainsFunc(m.selected, func(i int) bool { return j.All[i].Kind == model.KindStep || j.All[i].Kind.Liveness() })
	return m
}

// Under returns a monitor that shares the results of this one, for other rules on the same table.
func (m *Monitor) Under(r *rules.Rules) *Monitor {
	other := *m
	other.Rules = r
	other.key = nil
	return &other
}

// Point is what the properties say of a state, and of the way there. The zero Point comes before the start.
type Point struct {
	Due      string            // a byte for each property: 1 if it is violated when the run ends here; can be empty
	Failures []process.Failure // in the order of the properties, but those of moves first
	view     *snapshot
}

// Observer is told of each property that applies to a state or a move, and whether it is a Sometimes that is reached.
type Observer func(property int, isReached bool)

// Enter returns the part of a Point that depends on the way to a state. States with the same future have the same
// verdicts only if this is the same, too.
func (m *Monitor) Enter(before Point, s *rules.State, saw Observer) (at Point) {
	if !m.followsRuns || s.Failure != nil {
		return at
	}
	j := m.judge
	at.view = m.snapshotOf(s)
	isStart := before.view == nil
	due := make([]byte, len(j.All))
	for _, i := range m.selected {
		kind := j.All[i].Kind
		if kind == model.KindStep && !isStart && j.evaluate(i, applies, before.view) == nil {
			saw(i, false)
			at.fail(j.All[i].Name, m.checkStep(step{i, before.view, at.view}))
		}
		if kind.Liveness() {
			wasDue := isStart && kind == model.KindEventually || !isStart && before.Due[i] == 1
			due[i] = byte(value.Flags(m.isDue(i, wasDue, at.view)))
		}
	}
	at.Due = string(due)
	return at
}

// isDue reports whether a property of runs is violated if the run ends in a state.
func (m *Monitor) isDue(i int, wasDue bool, s *snapshot) bool {
	j := m.judge
	doesApply := j.evaluate(i, applies, s) == nil
	switch j.All[i].Kind {
	case model.KindEventually:
		return wasDue && doesApply && j.evaluate(i, check, s) != nil
	case model.KindLeadsTo:
		return (wasDue || doesApply) && j.evaluate(i, check, s) != nil
	}
	return doesApply && j.evaluate(i, check, s) != nil
}

func (m *Monitor) checkStep(s step) error {
	err, isKnown := m.steps[s]
	if !isKnown {
		j := m.judge
		err = j.guard(s.property, func() error {
			return j.All[s.property].CheckStep(&View{j, s.property, s.before}, &View{j, s.property, s.after})
		})
		m.steps[s] = err
	}
	return err
}

func (p *Point) fail(property string, err error) {
	if err != nil {
		p.Failures = append(p.Failures, process.Failure{Property: property, Reason: err.Error()})
	}
}

// Check completes the Point that Enter has returned for a state.
func (m *Monitor) Check(at Point, s *rules.State, saw Observer) Point {
	at.view = m.snapshotOf(s)
	for _, i := range m.selected {
		switch p := &m.judge.All[i]; {
		case p.Job >= 0:
			saw(i, s.Jobs[p.Job].Succeeded())
		case !p.IsOfTest:
			saw(i, false)
			if s.Failure != nil && s.Failure.Property == p.Name {
				at.Failures = append(at.Failures, *s.Failure)
			}
		case s.Failure == nil:
			m.checkState(&at, i, s.Pause.Over, saw)
		}
	}
	return at
}

// checkState evaluates a property of the test in a state.
func (m *Monitor) checkState(at *Point, i int, isEnd bool, saw Observer) {
	j := m.judge
	p := &j.All[i]
	if p.Kind.Liveness() && isEnd && at.Due[i] == 1 {
		at.Failures = append(at.Failures, process.Failure{Property: p.Name, Reason: unmet[p.Kind]})
	}
	if p.Kind == model.KindStep || p.Kind == model.KindAtEnd && !isEnd || j.evaluate(i, applies, at.view) != nil {
		return
	}
	saw(i, p.Kind == model.KindSometimes && j.evaluate(i, check, at.view) == nil)
	if p.Kind == model.KindAlways || p.Kind == model.KindAtEnd {
		at.fail(p.Name, j.evaluate(i, check, at.view))
	}
}

// CouldEnd reports whether no property would be violated if the state of a Point were the end.
func (m *Monitor) CouldEnd(at Point) bool { return m.Unmet(at) == "" }

// Unmet describes a property that would be violated if the state of a Point were the end, or returns "".
func (m *Monitor) Unmet(at Point) string {
	if i := strings.IndexByte(at.Due, 1); i >= 0 {
		return m.judge.All[i].Name
	}
	text, isKnown := m.ends[at.view]
	if isKnown {
		return text
	}
	hadResults := m.judge.ReadsResults
	text = m.unmetAtEnd(at.view)
	if m.judge.ReadsResults != hadResults { // it has read those of another state with the same data
		return "the results of the jobs are not known yet"
	}
	m.ends[at.view] = text
	return text
}

// unmetAtEnd is Unmet for the AtEnd properties. They need not expect a state before the end, so a panic only means that one is unmet.
func (m *Monitor) unmetAtEnd(s *snapshot) string {
	j := m.judge
	for _, i := range m.selected {
		p := &j.All[i]
		if !p.IsOfTest || p.Kind != model.KindAtEnd {
			continue
		}
		err := j.guard(i, func() (err error) {
			failure := process.Guard(p.Name, func() {
				if p.Applies == nil || j.call(i, applies, s) == nil {
					err = j.call(i, check, s)
				}
			})
			if failure != nil {
				return errors.New(failure.Reason)
			}
			return err
		})
		if err != nil {
			return p.Name + ": " + err.Error()
		}
	}
	return ""
}

// unmet contains the reasons for which properties of runs are violated.
var unmet = map[model.PropertyKind]string{
	model.KindEventually:       "it never happens: this is the end",
	model.KindLeadsTo:          "it is due, but never happens: this is the end",
	model.KindEventuallyAlways: "it is violated for ever: this is the end",
}

func (m *Monitor) snapshotOf(s *rules.State) *snapshot {
	m.key = AppendVisible(m.key[:0], s, m.judge.ReadsResults)
	view := m.snapshots[string(m.key)]
	if view == nil {
		view = &snapshot{data: s.Data, jobs: slices.Clone(s.Jobs), results: make([][2]result, len(m.judge.All))}
		m.snapshots[string(m.key)] = view
	}
	return view
}

// AppendVisible encodes what properties can read of a state, with or without the results of the jobs.
func AppendVisible(key []byte, s *rules.State, withResults bool) []byte {
	for _, d := range s.Data {
		key = value.AppendNumbers(key, d.ID)
	}
	for i := 0; withResults && i < len(s.Jobs); i++ {
		id := 0
		if s.Jobs[i].Result != nil {
			id = s.Jobs[i].Result.ID
		}
		key = value.AppendNumbers(key, id)
	}
	return key
}

// View returns the state of a Point as a property would see it, for tests of the search.
func (m *Monitor) View(at Point) model.View {
	return &View{judge: &Judge{test: m.judge.test, All: make([]Property, 1)}, snapshot: at.view}
}
