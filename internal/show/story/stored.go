package story

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// A report can have 256 MiB and two million elements of lists. A story must leave room for the path and for indentation.
const (
	mostBytes  = 32 << 20
	mostCommas = 1_000_000
)

// Encode returns the story as JSON, or nil if it is so large that a report with it could not be read.
func (s *Story) Encode() []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // for the arrows in labels
	_ = e.Encode(s)        // a story has only texts and numbers
	if b.Len() > mostBytes || hasTooManyValues(b.Bytes()) {
		return nil
	}
	return bytes.ReplaceAll(bytes.TrimSpace(b.Bytes()), []byte(printable.Mark), nil) // Decode adds the marks again
}

// hasTooManyValues is the limit of both the writer and the reader. A value takes a few bytes in JSON, and hundreds in memory. The limit on
// bytes does not apply to the reader, because a report indents its story.
func hasTooManyValues(stored []byte) bool { return bytes.Count(stored, []byte(",")) > mostCommas }

// Decode is the inverse of Encode. It ignores the fields of later releases. Whatever it accepts can be shown.
func Decode(stored []byte) (*Story, error) {
	if hasTooManyValues(stored) {
		return nil, errors.New("it has more than a million values, which caulk never writes")
	}
	s := &Story{Steps: slices.Grow([]Step(nil), countSteps(stored))}
	if err := json.Unmarshal(stored, s); err != nil {
		return nil, err
	}
	if !s.isWhole() {
		return nil, errors.New("it names an agent or a step that it does not have")
	}
	return s.Clean(), nil
}

// countSteps returns the number of steps in a stored story. A step is large, so a list that grows
// while it is decoded would take several times the memory of the story.
func countSteps(stored []byte) int {
	var outline struct {
		Steps []struct{} `json:"steps"`
	}
	_ = json.Unmarshal(stored, &outline) // Decode finds the same error
	return len(outline.Steps)
}

// isWhole reports whether all numbers in a story refer to something that it has.
func (s *Story) isWhole() bool {
	isNoStep := func(n int) bool { return n < 0 || n > len(s.Steps) }
	isUnknown := func(id model.ID) bool { return id < 0 || int(id) > len(s.Agents) }
	for n := range len(s.Steps) + 1 {
		step := s.Step(n)
		hasUnknown := slices.ContainsFunc(step.Updates, func(u Update) bool { return isUnknown(u.Agent) })
		areChangesWhole := 0 <= step.Essential && step.Essential <= len(step.Changed) && len(step.Changed) <= len(step.Changes)
		lacksAgent := n > 0 && step.Agent == 0
		citesNoStep := slices.ContainsFunc([]int{step.Sent, step.Repeats, step.Overtaken, step.Broken}, isNoStep)
		if lacksAgent || hasUnknown || isUnknown(step.Agent) || citesNoStep || !areChangesWhole {
			return false
		}
	}
	for _, m := range s.Messages {
		isBetweenAgents := m.From > 0 && m.To > 0 && !isUnknown(m.From) && !isUnknown(m.To)
		if !isBetweenAgents || slices.ContainsFunc([]int{m.Sent, m.Copied, m.Arrives, m.Lost, m.Gone, m.Broken, m.Held}, isNoStep) {
			return false
		}
	}
	loopsAtStep := s.LoopFrom != nil && *s.LoopFrom >= 0 && *s.LoopFrom < len(s.Steps)
	isLoopWhole := s.LoopFrom == nil || loopsAtStep
	return len(s.Agents) > 0 && isLoopWhole
}

// longestText limits every text, in characters. So a story grows linearly with its path, even if a state grows with each move.
const longestText = 2000

// Clean makes each text of the story a printable line of limited length, and returns the story.
func (s *Story) Clean() *Story {
	clean(reflect.ValueOf(s))
	s.closeTexts()
	return s
}

// closeTexts keeps the texts to which pictures and pages append others from reordering these.
func (s *Story) closeTexts() {
	for i, a := range s.Agents {
		s.Agents[i].Name = printable.Closed(a.Name)
	}
	for i := range s.Steps {
		step := &s.Steps[i]
		step.Who, step.What = printable.Closed(step.Who), printable.Closed(step.What)
		for j, change := range step.Changes {
			step.Changes[j] = printable.Closed(change)
		}
	}
}

func clean(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(printable.Line(printable.Shorten(v.String(), longestText)))
	case reflect.Pointer:
		clean(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			clean(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			clean(v.Field(i))
		}
	}
}
