package story

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/value"
)

// ProcessName returns the name of a process: that of its job, if it has only one.
func ProcessName(h *process.Host, i int) string {
	if len(h.Jobs[i]) == 1 {
		return h.Jobs[i][0].Name
	}
	return "service"
}

// caller returns the name of a job in a process, or of its background.
func caller(h *process.Host, i, job int) string {
	switch {
	case job != process.Background:
		return h.Jobs[i][job].Name
	case len(h.Jobs) == 1:
		return "process"
	}
	return "process of " + ProcessName(h, i)
}

// Who returns who makes a move, or suffers it.
func Who(r *rules.Rules, s *rules.State, m rules.Move) string {
	h := r.Table.Host
	switch {
	case m.Kind.IsOfJob():
		return r.Jobs[m.Job].Name
	case m.Kind == rules.Run || m.Kind == rules.Choose:
		return s.Thread(m).Name(caller(h, m.Process, s.Thread(m).Job))
	case m.Kind == rules.Crash || m.Kind == rules.Disconnect || m.Kind == rules.Hold && m.Call == rules.All:
		return ProcessName(h, m.Process)
	case m.Kind == rules.Tick || m.Kind == rules.Return:
		return h.Fakes[m.Fake].Name
	case m.Kind == rules.Land:
		stray := s.Stray(m)
		return caller(h, stray.Node.Path()[0].Input.Job, stray.Call.Job)
	case m.Process < 0:
		return clock
	}
	return caller(h, m.Process, s.Call(m).Job)
}

const clock = "clock"

// ExtraTry ends the name of the Repeat of a failed job.
const ExtraTry = "tries again"

// AfterTheEnd ends the name of a move that comes after the end, in path files.
const AfterTheEnd = ", after the end"

// Name returns the name of a move in path files. No two moves of a state have the same.
func Name(r *rules.Rules, s *rules.State, m rules.Move, next *rules.State) string {
	return Who(r, s, m) + ": " + what(r, s, m, next)
}

func what(r *rules.Rules, s *rules.State, m rules.Move, next *rules.State) string {
	switch m.Kind {
	case rules.Begin, rules.Repeat:
		if m.Kind == rules.Repeat && s.Jobs[m.Job].Phase == rules.Failed {
			return ExtraTry
		}
		return "begins"
	case rules.Run:
		return "runs, and starts with " + s.Thread(m).Text
	case rules.Choose:
		return s.Processes[m.Process].Choice.Text(m.Choice)
	case rules.End:
		return "ends"
	case rules.LoseAck:
		return "starts again, since its acknowledgement was lost"
	case rules.Cancel:
		return "its caller cancels the context"
	case rules.Crash:
		return "crashes"
	case rules.Disconnect:
		return numbered(s.Processes[m.Process].Sessions[:m.Call+1], func(end *process.Call) string {
			return "loses its connection to " + r.Table.Host.Fakes[end.Fake].Name + ", and does not notice"
		})
	case rules.Wait, rules.Stall:
		return timeName(s, m, next)
	case rules.Return:
		if m.Call == rules.All {
			return "makes its hidden messages visible"
		}
		return fmt.Sprintf("makes message %d visible at once", s.Messages[m.Call].Number)
	case rules.Tick:
		ticks := r.Ticks(s, m.Fake)
		return numbered(ticks[:m.Choice+1], func(t history.Tick) string { return t.Name })
	case rules.Land:
		k := slices.Index(s.Strays, s.Stray(m))
		return numbered(s.Strays[:k+1], func(s rules.Stray) string { return s.Call.Text }) + " arrives late"
	}
	if m.Call == rules.All {
		return "is slow, while everything else goes on"
	}
	return ofCall(r, s, m)
}

// contextEnded ends the name of a GiveUp. Stored paths have it for a call through a connection, too.
const contextEnded = ": its context has ended"

// ofCall is what for the moves of an open call.
func ofCall(r *rules.Rules, s *rules.State, m rules.Move) string {
	p := s.Processes[m.Process]
	first := slices.IndexFunc(p.Calls, func(o process.Open) bool { return o.Job == s.Call(m).Job })
	call := numbered(p.Calls[first:m.Call+1], func(o process.Open) string { return o.Text })
	switch m.Kind {
	case rules.Answer:
		if m.Span == rules.Moment {
			call += momentLater
		}
		return call + " returns " + p.Mark(s.Call(m).Call).Answer.String()
	case rules.GiveUp:
		if p.HasLost(s.Call(m).Call) {
			return call + ": its connection is gone"
		}
		return call + contextEnded
	case rules.Hold:
		return call + ": it is slow, while everything else goes on"
	case rules.Timeout:
		return call + ": no answer comes in time"
	case rules.Error:
		return call + ": " + failure(r, s, m)
	}
	return call
}

// failure describes the fault of an Error.
func failure(r *rules.Rules, s *rules.State, m rules.Move) string {
	f := r.Table.Host.Fakes[s.Call(m).Fake]
	switch err := f.Failure(m.Choice).Err; {
	case m.Choice == 0:
		return "the connection is reset"
	case !f.IsRare(m.Choice):
		return fmt.Sprint("the caller gets the error ", err)
	case err == io.EOF:
		return "the connection is closed, and the client reads EOF"
	case err == fake.ErrDown:
		return "the server is down"
	default:
		return fmt.Sprint("it fails: ", err)
	}
}

// numbered returns the text of the last element of a list, with a number if others have the same.
func numbered[T any](list []T, text func(T) string) string {
	last := text(list[len(list)-1])
	n := 0
	for _, e := range list {
		if text(e) == last {
			n++
		}
	}
	if n > 1 {
		return fmt.Sprintf("%s (%d)", last, n)
	}
	return last
}

// Label returns the label of a state in diagrams: the open call or the result of each job.
func Label(r *rules.Rules, s *rules.State) string {
	texts := make([]string, len(s.Jobs))
	for j, spec := range r.Jobs {
		text := "waits"
		if s.Jobs[j].Result != nil {
			text = s.Jobs[j].Result.Text
		}
		for _, c := range s.Processes[spec.Process].Calls {
			if c.Job == spec.Local && s.Failure == nil {
				text = c.Text
			}
		}
		texts[j] = spec.Name + ": " + text
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

// The names of the moves in which time passes, without who makes them.
const (
	passes      = "time passes"
	passesAbout = passes + ", up to about "
	passesUpTo  = passes + ", up to "
	stalls      = "everything stalls for "
)

// momentLater is in the name of an Answer that takes time.
const momentLater = ", a microsecond later,"

// moreTurns ends the name of a Wait with a Patience, which follows it.
const moreTurns = ", with the turns of loops multiplied by "

func timeName(s *rules.State, m rules.Move, next *rules.State) string {
	switch {
	case m.Kind == rules.Stall:
		return fmt.Sprint(stalls, (next.Now - s.Now).Truncate(time.Millisecond))
	case m.Patience() > 0:
		return fmt.Sprintf("%s%s%d", waitName(m.Span), moreTurns, m.Patience())
	}
	return waitName(m.Span)
}

func waitName(span rules.Span) string {
	switch {
	case span.Length == 0:
		return passes
	case span.Exact:
		return fmt.Sprint(passesUpTo, span.Length)
	}
	return fmt.Sprint(passesAbout, span.Length)
}

// IsWait reports whether a name is that of a Wait, also in an earlier release.
func IsWait(name string) bool { return strings.HasPrefix(name, clock+": "+passes) }

// TimeMoves returns the moves of a state whose Span can be that of a name.
func TimeMoves(s *rules.State, name string) []rules.Move {
	if strings.Contains(name, momentLater) {
		return slowAnswers(s)
	}
	const longest = 10 * 366 * 24 * time.Hour
	text, factor, _ := strings.Cut(strings.TrimPrefix(name, clock+": "), moreTurns)
	patience, _ := strconv.Atoi(factor) // if it is not valid, no move has this name
	wait := rules.Move{Kind: rules.Wait, Process: -1, Job: -1}.WithPatience(min(max(rules.Patience(patience), 0), rules.MaxPatience))
	if text == passes {
		return []rules.Move{wait}
	}
	last := strings.LastIndex(text, " ") + 1
	d, err := time.ParseDuration(text[last:])
	if err != nil || d < time.Millisecond || d > longest || d%time.Millisecond != 0 {
		return nil
	}
	switch text[:last] {
	case passesAbout, passesUpTo:
		wait.Span = rules.Span{Length: d, Exact: text[:last] == passesUpTo}
		return []rules.Move{wait}
	case stalls:
		if s.Now%time.Millisecond == 0 { // a span ends at the next millisecond
			d -= time.Millisecond
		}
		return []rules.Move{{Kind: rules.Stall, Process: -1, Span: rules.Span{Length: d, Exact: true}}}
	}
	return nil
}

func slowAnswers(s *rules.State) (moves []rules.Move) {
	for i, p := range s.Processes {
		for k := range p.Calls {
			moves = append(moves, rules.Move{Kind: rules.Answer, Process: i, Call: k, Span: rules.Moment})
		}
	}
	return moves
}

// Resemble reports whether two names can be those of the same move: at another time, or in the words of another release.
// A text that has been shortened resembles all that start and end as it does.
func Resemble(a, b string) bool {
	a, b = essence(a), essence(b)
	if !strings.Contains(a+b, ellipsis) {
		return a == b
	}
	headA, tailA := ends(a)
	headB, tailB := ends(b)
	return (strings.HasPrefix(headA, headB) || strings.HasPrefix(headB, headA)) && (strings.HasSuffix(tailA, tailB) || strings.HasSuffix(tailB, tailA))
}

const ellipsis = "…"

// ends returns what comes before the first ellipsis, and after the last.
func ends(text string) (head, tail string) {
	parts := strings.Split(text, ellipsis)
	return parts[0], parts[len(parts)-1]
}

var (
	joinedBegin = regexp.MustCompile(`(?i)\.(begin|start transaction)\b[^;]*; `) // v0.1.1 sent it with the next statement
	errorText   = regexp.MustCompile(` returns error: .*`)
	byteCount   = regexp.MustCompile(` ?\(\d+ bytes\)`) // after a text that has been shortened
)

// essence returns what a name has in common with all that resemble it.
func essence(name string) string {
	name = strings.TrimSuffix(name, AfterTheEnd)
	if before, isExtra := strings.CutSuffix(name, ExtraTry); isExtra {
		return before + "begins"
	}
	name = joinedBegin.ReplaceAllString(name, ".")
	name = byteCount.ReplaceAllString(name, "")
	name = errorText.ReplaceAllString(name, " returns an error")
	return value.Undate(name)
}

// Duration returns a duration without the units at its end that are zero.
func Duration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}
