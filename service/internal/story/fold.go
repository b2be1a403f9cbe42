package story

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Most steps of a service with loops are polls and renewals that the reader has seen before. A story shows each step that is new, and
// the calls that have led to it. The steps between these are folded into one line, which says what has happened again, and how often.

// role is what folding needs to know of a step. It refers to other steps by their numbers, and 0 is none.
type role struct {
	kind     stepKind
	subject  string // the text of the call that it completes, or empty
	cause    int    // the last step of its call, or else that of the call after which this one was made
	isCostly bool   // it spends a fault or a preemption

	cited int                     // the step to which its text refers
	text  func(number int) string // that text, given the number of the cited step
}

type stepKind uint8

const (
	event      stepKind = iota // something happens to a job, a process or a fake
	action                     // a call takes effect or fails, or a goroutine runs
	lateAnswer                 // a caller gets the answer of the cited step
	pause                      // time passes
	slowPause                  // time passes while loops are parked in their calls
)

func (k stepKind) isPause() bool { return k == pause || k == slowPause }

// folder folds a story. Its slices are indexed by the numbers that the steps have before that; 0 is the start.
type folder struct {
	steps    []steps.Step
	roles    []role
	original []int // the earlier step that a step repeats, or 0
	isShown  []bool

	folded  []steps.Step
	numbers []int // of each step in folded, or of the line that stands for it
}

// fold returns the folded steps of a story. The last step stays if it is what violates a property.
func fold(s *steps.Story, roles []role, keepsLast bool) []steps.Step {
	n := len(s.Steps) + 1
	f := folder{
		steps: append([]steps.Step{s.Start}, s.Steps...), roles: append([]role{{}}, roles...),
		original: make([]int, n), isShown: make([]bool, n), numbers: make([]int, n),
	}
	f.showNewSteps()
	if keepsLast {
		f.show(n - 1)
	}
	f.showSlowPauses()
	from := 1
	for i := 1; i < n; i++ {
		if f.isShown[i] {
			f.addRepeats(from, i)
			f.add(i)
			from = i + 1
		}
	}
	f.addRepeats(from, n)
	return f.folded
}

var (
	connectionPrefix = regexp.MustCompile(`^connection \d+: `)
	randomToken      = regexp.MustCompile(`[0-9a-f-]{32,}|[\w+/]{22}==`)
	digits           = regexp.MustCompile(`\d+`)
)

// showNewSteps finds the original of each step, and shows those that have none, or have a new log.
//
// Steps that differ only in times are equal. If they change no data, their random tokens can differ, too. A write that is repeated
// after a fault or an event is often the bug, so it counts as new.
func (f *folder) showNewSteps() {
	all, writes, logs := map[string]int{}, map[string]int{}, map[string]bool{}
	for i := 1; i < len(f.steps); i++ {
		s, r := f.steps[i], f.roles[i]
		exact := s.Who + "\n" + s.Site() + "\n" + value.Undate(connectionPrefix.ReplaceAllString(s.What, ""))
		loose := randomToken.ReplaceAllString(exact, "")
		isWrite := !reflect.DeepEqual(s.Data, f.steps[i-1].Data)
		isNew := r.isCostly
		switch {
		case r.kind.isPause():
		case r.kind == lateAnswer:
			isNew = isNew || f.isShown[r.cited]
		default:
			f.original[i] = all[loose]
			if isWrite {
				f.original[i] = writes[exact]
			}
			isNew = isNew || f.original[i] == 0
		}
		for _, l := range s.Logs {
			text := digits.ReplaceAllString(randomToken.ReplaceAllString(l.Text, ""), "")
			isNew = isNew || !logs[text]
			logs[text] = true
		}
		if !isNew {
			continue
		}
		f.show(i)
		if r.isCostly || r.kind == event {
			clear(writes)
		}
		all[loose] = i
		if isWrite {
			writes[exact] = i
		}
	}
}

// show shows a step and its causes, back to the previous turn of its loop. A read can be stale although its answer is the usual one.
func (f *folder) show(i int) {
	seen := map[string]bool{}
	for ; i > 0 && !f.isShown[i]; i = f.roles[i].cause {
		subject := value.Undate(f.roles[i].subject)
		if seen[subject] {
			return
		}
		seen[subject] = subject != ""
		f.isShown[i] = true
	}
}

// showSlowPauses shows a pause with parked loops if it is most of the time so far, and something new happens at its end. A lease in a
// database ends in such a pause without any change of the data.
func (f *folder) showSlowPauses() {
	last := 0 // pause
	for i, r := range f.roles {
		switch {
		case r.kind.isPause():
			last = i
		case f.isShown[i] && f.roles[last].kind == slowPause && f.steps[last].Time > 2*f.steps[last-1].Time:
			f.isShown[last] = true
		}
	}
}

// add adds a step as it is.
func (f *folder) add(i int) {
	s, r := f.steps[i], f.roles[i]
	f.numbers[i] = len(f.folded) + 1
	if r.text != nil {
		s.What = printable.Line(r.text(f.numbers[r.cited]))
	}
	if s.Call != nil {
		s.Call = &steps.Call{From: s.Call.From, Sent: f.numbers[s.Call.Sent+1] - 1}
	}
	f.folded = append(f.folded, s)
}

// addRepeats adds the steps from one up to another, none of which is new. A few are easier to read than a line about them.
func (f *folder) addRepeats(from, to int) {
	const fewest = 3
	counts := map[int]int{}
	var rest []int // without late answers, which have led to nothing
	for i := from; i < to; i++ {
		if f.roles[i].kind != lateAnswer {
			rest = append(rest, i)
		}
		if f.original[i] > 0 {
			counts[f.numbers[f.original[i]]]++
		}
	}
	if len(rest) < fewest || len(counts) == 0 {
		for i := from; i < to; i++ {
			if slices.Contains(rest, i) {
				f.add(i)
			}
			f.numbers[i] = len(f.folded)
		}
		return
	}
	last := f.steps[to-1]
	what := repeatsText(counts, last.Time-f.steps[from-1].Time)
	f.folded = append(f.folded, steps.Step{Who: ellipsis, What: what, Lane: last.Lane, Moves: last.Moves, Time: last.Time, Data: last.Data})
	for i := from; i < to; i++ {
		f.numbers[i] = len(f.folded)
	}
}

// repeatsText says how often the steps with some numbers have happened again.
func repeatsText(counts map[int]int, passed time.Duration) string {
	var list []string
	for _, number := range slices.Sorted(maps.Keys(counts)) {
		text := fmt.Sprint(number)
		if counts[number] > 1 {
			text += fmt.Sprintf(" (%d times)", counts[number])
		}
		list = append(list, text)
	}
	text := "repeats of step" + strings.Repeat("s", min(len(list)-1, 1)) + " " + printable.Enumerate(list, "and")
	if passed > 0 {
		return fmt.Sprint(rounded(passed), " later, after ", text)
	}
	return text
}
