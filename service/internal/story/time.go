package story

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/rules"
)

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
