package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// addMove tells a move, which has led from a state to the current one.
func (t *Teller) addMove(s *rules.State, m rules.Move) {
	r := t.rules
	step := steps.Step{Who: Who(r, s, m), What: what(r, s, m, t.State), Lane: t.processLane(m.Process), Fault: m.Kind.IsFault()}
	if m.Process < 0 {
		step.Lane = m.Fake
	}
	switch m.Kind {
	case rules.Wait, rules.Stall:
	case rules.Return:
		t.addReturn(s)
	case rules.Hold:
		t.addHold(step, s, m)
	case rules.Begin, rules.Repeat:
		waitsBesideOthers := len(s.Jobs) > 1 && t.waitsAfter(m)
		if len(s.Processes) < len(s.Jobs) || waitsBesideOthers {
			t.add(step)
		}
	case rules.End:
		result := short(r.Attempt(s, m.Job).Result.Text, longestAnswer)
		step.What = "fails, and starts again: " + result
		if t.State.Jobs[m.Job].Phase == rules.Done {
			step.What = "ends: " + result
		}
		t.addAs(role{cause: t.latest[m.Process]}, step)
	case rules.Run, rules.Choose:
		if m.Kind == rules.Run || s.Preempts(m) || !s.Processes[m.Process].Choice.IsSwitch() {
			site := s.Thread(m).Origin
			step.Stack = []steps.Frame{source.Frame(site.Function, site.File, site.Line)}
			t.addAs(role{kind: action}, step)
		}
	case rules.Crash:
		t.addCrash(step, s, m)
	case rules.Disconnect:
		session := s.Processes[m.Process].Sessions[m.Call].Session
		step.Who = cmp.Or(t.users[session], step.Who)
		step.What = t.connections[session] + step.What
		t.add(step)
	case rules.Land:
		t.addLanding(step, s, s.Stray(m))
	case rules.Effect:
		t.addOutageEnds(s, s.Call(m).Call)
		t.addCall(step, s, m)
	case rules.Error:
		t.addCall(step, s, m)
		t.noteOutage(s, m)
	case rules.Answer, rules.GiveUp, rules.Timeout:
		t.addCall(step, s, m)
	default:
		t.add(step)
	}
}

func (t *Teller) addHold(step steps.Step, s *rules.State, m rules.Move) {
	if m.Call == rules.All {
		step.What = "its process " + step.What
		t.addAs(role{cause: t.latest[m.Process]}, step)
		return
	}
	c := s.Call(m).Call
	step.What = short(step.What, longestCall)
	step.Stack = t.site(s.Processes[m.Process].Node, c)
	t.addOfCall(openCall{m.Process, c}, role{}, step)
}

// addReturn adds a step for each fake that a Return has changed.
func (t *Teller) addReturn(s *rules.State) {
	for k, f := range t.rules.Table.Host.Fakes {
		after := t.State.Data[k]
		if after == s.Data[k] {
			continue
		}
		step := steps.Step{Who: f.Name, What: "makes a message visible again", Lane: k}
		if f.Queue == nil {
			ticks := t.rules.Ticks(s, k)
			step.What = ticks[slices.IndexFunc(ticks, func(tick history.Tick) bool { return tick.Data == after })].Name
		}
		t.add(step)
	}
}

// waitsAfter reports whether time passes between the last move and the next of its process. It then matters when
// an attempt has begun: it can have read the clock, or set a deadline.
func (t *Teller) waitsAfter(last rules.Move) bool {
	for _, m := range t.moves[t.made:] {
		if m.Process == last.Process {
			break
		}
		if m.Kind == rules.Wait || m.Kind == rules.Stall || m.Kind == rules.Timeout {
			return true
		}
	}
	return false
}

// The limits of texts, in characters. A statement and its rows can fill pages, but the mistake can be in any of its conditions.
const (
	longestCall   = 1200
	longestAnswer = 240
)

var oneLine = strings.NewReplacer("\n", " ", "\t", " ")

func short(text string, limit int) string { return printable.Shorten(oneLine.Replace(text), limit) }

// site returns where a call was made that is open after a history.
func (t *Teller) site(n *history.Node, c *process.Call) []steps.Frame {
	return t.adapters.Site(t.rules.Table.Stacks[n][c])
}

func (t *Teller) addCall(step steps.Step, s *rules.State, m rules.Move) {
	c := s.Call(m).Call
	p := s.Processes[m.Process]
	step.Stack = t.site(p.Node, c)
	step.What = t.connections[c.Session] + step.What
	if call, isExpired := strings.CutSuffix(step.What, contextEnded); isExpired && c.Traits.Has(fake.Connected) {
		step.What = call + ": " + impatience(s.Call(m), s.Now)
	}
	all := t.Story.Steps
	open := openCall{m.Process, c}
	effect := t.effects[open]
	isOvertaken := t.latest[m.Process] != t.causes[open] // by another call of its process
	addFault := func(text string) {
		all[effect].What += ", but " + printable.Line(text)
		all[effect].Fault = true
		t.roles[effect].isCostly = t.roles[effect].isCostly || t.State.Spent() > s.Spent()
	}
	addLateAnswer := func(format string) {
		text := func(number int) string { return fmt.Sprintf(format, number) }
		t.addOfCall(open, role{kind: lateAnswer, cited: effect + 1, text: text}, step)
	}
	switch {
	case m.Kind == rules.Effect:
		t.addEffect(step, s, m)
	case p.Mark(c).Answer == nil || m.Kind == rules.GiveUp:
		step.What = short(step.What, longestCall)
		t.addOfCall(open, role{kind: action}, step)
	case m.Kind == rules.Timeout && t.State.Processes[m.Process].Open(c).Overdue:
		addFault("the answer is late")
	case m.Kind == rules.Timeout:
		addFault("the answer is lost")
	case m.Kind == rules.Error && m.Choice == 0:
		addFault(failure(t.rules, s, m) + " before the answer")
	case m.Kind == rules.Error:
		addFault(failure(t.rules, s, m))
	case m.Span == rules.Moment && effect == len(all)-1:
		all[effect].What += ", which takes a microsecond"
	case s.Call(m).Overdue:
		addLateAnswer("the answer of step %d reaches the connection only now")
	case effect < len(all)-1 && (len(p.Jobs) > 1 || isOvertaken || all[effect].Time < t.now() || s.Used.Cancels > 0): // memory, time or the context can have changed
		addLateAnswer("receives the answer of step %d only now")
	}
}

// impatience says why a call through a connection gives up. No context of the service need have ended.
func impatience(c process.Open, now time.Duration) string {
	if c.Deadline != 0 && c.Deadline <= process.RoundUp(now) {
		return "its deadline has passed"
	}
	return "the client stops waiting"
}

func (t *Teller) addEffect(step steps.Step, s *rules.State, m rules.Move) {
	c := s.Call(m)
	outcome := fake.Effect{Answer: t.State.Processes[m.Process].Mark(c.Call).Answer}
	if outcome.Answer == nil && c.IsRemote() {
		outcome = t.rules.LateOutcome(rules.Stray{Node: s.Processes[m.Process].Node, Call: c.Call}, s.Data[c.Fake], s.Now).Effect
	}
	step.What = t.effectText(request{openCall: openCall{m.Process, c.Call}}, outcome)
	if c.Overdue || c.Late {
		step.What += " (after a timeout on its connection)"
	}
	t.effects[openCall{m.Process, c.Call}] = len(t.Story.Steps)
	step.Call = &steps.Call{From: step.Lane, Sent: len(t.Story.Steps)}
	step.Lane = c.Fake
	r := role{kind: action}
	if outcome.Answer != nil {
		r.subject = c.Text
	}
	t.addOfCall(openCall{m.Process, c.Call}, r, step)
}

func (t *Teller) addLanding(step steps.Step, s *rules.State, stray rules.Stray) {
	sent := t.abandoned[stray.Number]
	outcome := t.rules.LateOutcome(stray, s.Data[stray.Call.Fake], s.Now).Effect
	effect := t.effectText(request{openCall{-1, stray.Call}, stray.Number}, outcome)
	r := role{kind: action, cause: sent, cited: sent}
	r.text = func(number int) string {
		return fmt.Sprintf("%s (sent before step %d, arrives only now)", effect, number)
	}
	from := t.processLane(stray.Node.Path()[0].Input.Job)
	if stray.EndsSession() {
		r.text = nil
		step.Who = cmp.Or(t.users[stray.Call.Session], t.Story.Lanes[from])
		step.What = t.connections[stray.Call.Session] + stray.Call.Text + ": the server notices that the connection is gone"
	}
	step.Stack = t.site(stray.Node, stray.Call)
	step.Lane = stray.Call.Fake
	step.Call = &steps.Call{From: from, Sent: sent - 1}
	t.addAs(r, step)
}

// addCrash adds a step for each attempt that is lost, at the call in which it waits.
func (t *Teller) addCrash(step steps.Step, s *rules.State, m rules.Move) {
	step.Crash = true
	step.What = "its process crashes, and loses its memory"
	p := s.Processes[m.Process]
	before := len(t.Story.Steps)
	for j, spec := range t.rules.Jobs {
		lost := step
		lost.Who = spec.Name
		switch t.State.Jobs[j].Phase {
		case s.Jobs[j].Phase:
			continue
		case rules.Done:
			lost.What = "crashes, and is not repeated"
		default:
			lost.What = "crashes, and starts again"
		}
		for _, c := range p.Calls {
			if c.Job == spec.Local && lost.Stack == nil {
				lost.Stack = t.site(p.Node, c.Call)
			}
		}
		t.addAs(role{cause: t.latest[m.Process]}, lost)
	}
	if len(t.Story.Steps) == before {
		t.addAs(role{cause: t.latest[m.Process]}, step)
	}
}

// A command can take several effects, such as a write and its commit. A reader must not take them for several commands. So
// they are one step if nothing comes between them, and otherwise the later ones only refer to the command.

// request is an open call, or with the process -1 a stray.
type request struct {
	openCall
	stray int // its number
}

// lastEffect is how far a command has been told.
type lastEffect struct {
	step int
	call string // its text there
}

// effectText returns the text of the next step, in which a request has had an effect. It removes a step that this replaces.
func (t *Teller) effectText(r request, e fake.Effect) string {
	text := short(r.call.Text, longestCall)
	last := len(t.Story.Steps) - 1
	switch before, goesOn := t.unfinished[r]; {
	case !goesOn:
	case before.step == last && t.Story.Steps[last].Logs == nil:
		text = before.call
		t.causes[r.openCall] = t.roles[last].cause
		t.removeLast()
	default:
		text = "goes on with " + beginning(text)
	}
	delete(t.unfinished, r)
	if e.Answer == nil {
		t.unfinished[r] = lastEffect{len(t.Story.Steps), text}
	}

	text = t.connections[r.call.Session] + text
	switch {
	case e.Answer != nil:
		return text + ": " + short(e.Answer.String(), longestAnswer)
	case t.State.Failure == nil:
		return text + ": " + cmp.Or(e.Note, "not finished yet")
	}
	return text // its function has panicked
}

// beginning returns the first words of a text.
func beginning(text string) string {
	const most = 3
	words := strings.SplitN(text, " ", most+1)
	if len(words) <= most {
		return text
	}
	return strings.Join(words[:most], " ") + " " + ellipsis
}

// forgetAbandoned forgets the commands that have lost their caller, because an equal one can follow.
func (t *Teller) forgetAbandoned() {
	maps.DeleteFunc(t.unfinished, func(r request, _ lastEffect) bool {
		return r.process >= 0 && t.State.Processes[r.process].Open(r.call).Call == nil
	})
}

// mayContinue reports whether the next move can be a further effect of a command.
func (t *Teller) mayContinue() bool {
	kind := t.moves[t.made].Kind
	return len(t.unfinished) > 0 && (kind == rules.Effect || kind == rules.Land)
}

// nameConnections returns, by the name of a session, a prefix for its steps. Only a process that has several sessions with
// one fake at the same time needs them. They are numbered in the order in which they start.
func nameConnections(r *rules.Rules, moves []rules.Move) map[string]string {
	type peers struct{ process, fake int }
	sessions := map[peers][]string{}
	prefixes := map[string]string{}
	overlaps := map[peers]bool{}
	s := r.Start()
	for made := 0; s != nil; made++ {
		for i, p := range s.Processes {
			for k, end := range p.Sessions {
				key := peers{i, end.Fake}
				if !slices.Contains(sessions[key], end.Session) {
					sessions[key] = append(sessions[key], end.Session)
				}
				hasSameFake := func(other *process.Call) bool { return other.Fake == end.Fake }
				overlaps[key] = overlaps[key] || slices.ContainsFunc(p.Sessions[:k], hasSameFake)
			}
		}
		if made == len(moves) {
			break
		}
		s = r.Apply(s, moves[made])
	}
	for key, names := range sessions { //tidy:unordered they go into a map
		for i := 0; overlaps[key] && i < len(names); i++ {
			prefixes[names[i]] = fmt.Sprintf("connection %d: ", i+1)
		}
	}
	return prefixes
}
