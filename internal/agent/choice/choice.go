// Package choice calls a handler that makes choices once for each way to make them.
//
// The choices of a step form a tree, because an answer can decide what the handler asks next. A handler is a pure function
// of its arguments and of the answers. So the same answers lead to the same question, and repeated calls can walk the tree
// depth first: each repeats the answers of the call before, up to the last question that has another alternative.
package choice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
)

// These limits turn a loop that chooses until it is content into an error. It would otherwise fill the memory.
const (
	mostWays      = 10_000 // of one step
	mostQuestions = 1_000  // of one call
)

// Order returns the indexes of the alternatives to try, at least one, for a question that has n of them. depth is the
// number of earlier questions in the same call.
type Order func(depth, n int) []int

// InOrder tries all alternatives, from the first to the last.
func InOrder(_, n int) []int {
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}
	return all
}

func reversed(order Order) Order {
	return func(depth, n int) []int {
		all := order(depth, n)
		slices.Reverse(all)
		return all
	}
}

// Script answers the questions of a handler.
type Script struct {
	order     Order         // nil between steps
	label     *string       // see Pool.Following
	questions []question    // the way through the tree
	asked     int           // in the current call
	mistake   engine.Misuse // that Answer has panicked with; the handler may recover
}

type question struct {
	texts []string // of the alternatives
	left  []int    // the current answer, and those still to try
}

const impure engine.Misuse = "it is not pure: model.Choose gets other alternatives when the call is repeated; sort what comes from a map, and modify no argument"

// Answer returns the index of one of n alternatives, which text describes. The script can be nil.
func (s *Script) Answer(n int, text func(i int) string) int {
	switch {
	case s == nil || s.order == nil:
		recordStray()
		panic(ErrStray)
	case n == 0:
		panic("model.Choose has no alternative")
	case s.asked == mostQuestions:
		s.refuse(engine.Misuse(fmt.Sprintf("it calls model.Choose more than %d times: choose once among the valid values, instead of trying again", mostQuestions)))
	case s.asked == len(s.questions):
		texts := make([]string, n)
		for i := range texts {
			texts[i] = text(i)
		}
		s.questions = append(s.questions, question{texts, s.toTry(texts)})
	}
	q := s.questions[s.asked]
	if n != len(q.texts) || text(q.left[0]) != q.texts[q.left[0]] {
		s.refuse(impure)
	}
	s.asked++
	return q.left[0]
}

// toTry returns the indexes of the alternatives to try for a new question.
func (s *Script) toTry(texts []string) []int {
	if s.label == nil {
		return s.order(s.asked, len(texts))
	}
	earlier := " chooses "
	if s.asked > 0 {
		earlier += s.Text() + separator
	}
	for i := range texts {
		q := question{texts, []int{i}}
		if strings.Contains(*s.label+separator, earlier+q.text()+separator) {
			return q.left
		}
	}
	return s.order(s.asked, len(texts))
}

func (s *Script) refuse(m engine.Misuse) {
	s.mistake = m
	panic(m)
}

// Answers returns the results of Answer in the current call.
func (s *Script) Answers() (indexes []int) {
	for _, q := range s.questions[:s.asked] {
		indexes = append(indexes, q.left[0])
	}
	return indexes
}

// Text describes the answers of the current call. It is empty if and only if there are none.
func (s *Script) Text() string {
	var texts []string
	for _, q := range s.questions[:s.asked] {
		texts = append(texts, q.text())
	}
	return strings.Join(texts, separator)
}

const separator = ", then "

// text describes the answer. Paths find a move by its text, so alternatives that look alike get their numbers.
func (q question) text() string {
	i := q.left[0]
	if q.texts[i] == "" || slices.Contains(q.texts[:i], q.texts[i]) {
		return strings.TrimSpace(fmt.Sprintf("%s (alternative %d)", q.texts[i], i+1))
	}
	return q.texts[i]
}

// walk calls step for each way through the tree, until it returns false. It returns the number of calls.
func (s *Script) walk(order Order, label *string, step func() (more bool)) (ways int) {
	*s = Script{order: order, label: label}
	defer s.end()
	for ways = 1; step() && s.mistake == "" && s.advance(); ways++ {
		if ways == mostWays {
			panic(engine.Misuse(fmt.Sprintf("its choices have more than %d results: offer fewer alternatives", mostWays)))
		}
	}
	return ways
}

// advance prepares the next way, if there is one.
func (s *Script) advance() bool {
	if s.asked < len(s.questions) {
		panic(impure)
	}
	s.asked = 0
	for last := range slices.Backward(s.questions) {
		if q := &s.questions[last]; len(q.left) > 1 {
			q.left = q.left[1:]
			s.questions = s.questions[:last+1]
			return true
		}
	}
	return false
}

// end ends a walk. It adds the answers to a panic of the handler, which has no outcome that could show them.
func (s *Script) end() {
	s.order = nil
	if s.mistake != "" {
		panic(s.mistake)
	}
	if s.asked == 0 {
		return
	}
	switch p := recover().(type) {
	case nil:
	case engine.Misuse:
		panic(p)
	default:
		panic(fmt.Sprintf("after choosing %s: %v", s.Text(), p))
	}
}
