package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// addTime adds the time that has passed in a move, which has led from a state to the current one, and what has expired in it.
func (t *Teller) addTime(s *rules.State, m rules.Move) {
	passed := t.State.Now - s.Now
	switch {
	case m.Kind == rules.Stall:
		t.add(steps.Step{Who: clock, What: fmt.Sprint("everything stalls for ", rounded(passed)), Lane: t.clockLane(), Fault: true})
	case passed < time.Millisecond/2:
		return
	default:
		t.addPause(passed, m.Kind == rules.Wait)
	}
	t.addExpiries(s)
}

// addPause adds time that has passed without a stall. A pause is one step, however many waits it has.
func (t *Teller) addPause(passed time.Duration, isWait bool) {
	step := steps.Step{Who: clock, Lane: t.clockLane()}
	if t.waited > 0 && isWait {
		passed += t.waited
		step.Logs = t.removeLast().Logs
	}
	step.What = fmt.Sprint(rounded(passed), " later")
	kind := pause
	if parked := t.parkedCalls(); len(parked) > 0 {
		step.What += "; meanwhile, loops hang in slow calls: " + strings.Join(parked, ", ")
		kind = slowPause
	}
	t.addAs(role{kind: kind}, step)
	if isWait {
		t.waited = passed
	}
}

// parkedCalls names the calls that have not reached their fakes only because their loops are parked.
func (t *Teller) parkedCalls() (names []string) {
	for _, p := range t.State.Processes {
		for _, m := range p.Marks {
			if !m.Parked || m.Arrived {
				continue
			}
			name, _, _ := strings.Cut(m.Call.Text, " ")
			if site := t.site(p.Node, m.Call); len(site) > 0 {
				name += " at " + site[0].String()
			}
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// addExpiries adds a step for each fake whose visible data the time has changed since a state. The last step is that of the clock.
func (t *Teller) addExpiries(s *rules.State) {
	number := len(t.Story.Steps)
	before, after := t.data(s), t.data(t.State)
	for k, f := range t.rules.Table.Host.Fakes {
		if f.Age == nil || s.Data[k] == t.State.Data[k] {
			continue
		}
		var texts []string
		for _, c := range diff.Fields(before[k], after[k]) {
			texts = append(texts, expiryText(c))
		}
		if len(texts) > 0 {
			t.Story.Steps[number-1].Data = before // so that the page shows the change at the step that tells it
			t.addAs(role{cause: number}, steps.Step{Who: f.Name, What: short(printable.Enumerate(texts, "and"), longestAnswer), Lane: k})
		}
	}
}

func expiryText(c diff.Change) string {
	if !c.IsRemoval() {
		return "time has changed " + c.String()
	}
	name := c.Field
	if key, isOfWhole := strings.CutPrefix(name, "["); isOfWhole {
		name = "the key " + strings.TrimSuffix(key, "]")
	}
	return name + " has expired"
}

// rounded hides the milliseconds that the clock adds.
func rounded(d time.Duration) time.Duration {
	if d < time.Second {
		return max(d-1, time.Millisecond).Truncate(time.Millisecond)
	}
	return d.Round(50 * time.Millisecond)
}
