package validate

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Schema is the name of the report's format.
const Schema = "caulk/validate/v1"

// Verdict is the result for all traces together.
type Verdict string

// The verdicts.
const (
	Valid    Verdict = "valid"    // the model allows all steps, as far as the traces show
	Invalid  Verdict = "invalid"  // the model does not allow some step
	Violated Verdict = "violated" // the model allows all steps, but a property fails
)

// Report is the result of a check. Its JSON names are a contract: fields are added,
// never renamed. No list is nil, unless JSON omits it when it is empty.
type Report struct {
	Schema string `json:"schema"`
	trace.Setting
	Verdict Verdict `json:"verdict"`

	Traces   []Trace    `json:"traces"`            // by agent
	Missing  []model.ID `json:"missing"`           // agents without a trace
	Outside  []model.ID `json:"outside,omitempty"` // stand-ins, which need none
	Steps    int        `json:"steps"`             // executed again
	Done     int        `json:"done"`              // of these, durable
	Undone   int        `json:"undone"`            // of these, rolled back, or not yet durable at the end of the trace
	Received int        `json:"received"`          // messages that durable steps received, from clients too
	Assumed  int        `json:"assumed"`           // of these, sent in a missing part of the traces

	FirstInvalid *Problem `json:"first_invalid"` // nil if there is none

	// Judged is the number of durable steps after which properties were evaluated.
	// NotJudged says why, if these are not all. JudgedFrom is the first step after a missing part of
	// the traces at which all states were known, or nil.
	Judged     int        `json:"judged"`
	NotJudged  string     `json:"not_judged,omitempty"`
	JudgedFrom *Place     `json:"judged_from,omitempty"`
	Properties []Property `json:"properties"` // in the system's order
	Violation  *Violation `json:"violation"`  // the first; nil if there is none

	// Assumes has an entry for each property that the recorded steps alone violate, or reach, although
	// its verdict says otherwise; for a panic of the observer, that is "no panic". The entry is a clause
	// that names the first such step, and the expiries which count although their nodes made no step.
	Assumes map[string]string `json:"assumes,omitempty"`

	// Notes has a sentence for each way in which the run has left what a search of the system tries, although
	// its steps are valid. Notes do not change the verdict.
	Notes []string `json:"notes,omitempty"`

	// Warnings name the keys in the files that are unknown or repeated, each with its file and line.
	Warnings []string `json:"warnings,omitempty"`
}

// Trace summarizes the trace of one agent.
type Trace struct {
	Agent        model.ID `json:"agent"`
	Incarnations int      `json:"incarnations"`
	Steps        int      `json:"steps"`
	Begins       bool     `json:"begins"` // whether it has the agent's first step
	Gaps         int      `json:"gaps"`   // number of missing parts after that
	Ends         string   `json:"ends"`   // "stopped", "cut" in the middle of a line, or "open"
}

// Place is a line of a file, counted from 1.
type Place struct {
	File string `json:"file"`
	Line int    `json:"line"`
}

func (p Place) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// Problem is a step that the model does not allow.
type Problem struct {
	Place
	tracelog.Point
	Move     string `json:"move"`     // as recorded; empty if the line cannot be read
	Reason   string `json:"reason"`   // a sentence
	Expected string `json:"expected"` // the result in the model; empty if there is none

	// Unreadable means that the line does not have the format of a trace. The file is damaged, and the node may be right.
	Unreadable bool `json:"unreadable,omitempty"`
}

// Property is the result for one property.
type Property struct {
	Name   string `json:"name"`
	Kind   string `json:"kind"`
	Tested int    `json:"tested"` // number of steps after which it applied

	// Verdict is "holds", "violated", "reached" or "not reached"; it is "not judged"
	// if the traces do not decide it, after at least one step. NotJudged then says why.
	Verdict   string `json:"verdict"`
	NotJudged string `json:"not_judged,omitempty"`
}

// Violation is the first violation of a property.
type Violation struct {
	Property string `json:"property"`
	Reason   string `json:"reason"`
	Place
	tracelog.Point        // the step after which it failed
	State          string `json:"state"` // the labels of the agents

	// Path is the path of the model to the violation, for replay. If the model has
	// none, Path is nil and NoPath is the reason.
	Path   []trace.Step `json:"path"`
	NoPath string       `json:"no_path,omitempty"`

	// Moves are the last MostMoves steps up to the violation, if there is no path.
	Moves []trace.Step `json:"moves,omitempty"`
}

// MostMoves is the greatest length of Violation.Moves.
const MostMoves = 40

func (c *checker) report() *Report {
	r := &c.result
	for _, id := range c.ids {
		segments := c.cursors[id].segments
		t := Trace{Agent: id, Begins: segments[0].isFirst(), Ends: "open"}
		for i, s := range segments {
			t.Steps += len(s.steps)
			if i == 0 || s.head.Incarnation != segments[i-1].head.Incarnation {
				t.Incarnations++
			}
			if i > 0 && s.missing {
				t.Gaps++
			}
		}
		switch last := segments[len(segments)-1]; {
		case last.stopped:
			t.Ends = "stopped"
		case last.cut:
			t.Ends = "cut"
		}
		r.Traces = append(r.Traces, t)
	}
	r.Notes = c.allNotes()
	c.properties.conclude()
	c.properties.addPath(r)
	r.Violation = cmp.Or(r.Violation, c.firstPanic())
	switch {
	case r.FirstInvalid != nil:
		r.Verdict = Invalid
	case r.Violation != nil:
		r.Verdict = Violated
	default:
		r.Verdict = Valid
	}
	return r
}

// firstPanic returns the first failure of a handler in the traces of the lowest agent with one, or nil.
func (c *checker) firstPanic() *Violation {
	for _, id := range c.ids {
		for _, s := range c.cursors[id].segments {
			if s.panicked != nil {
				return s.panicked
			}
		}
	}
	return nil
}
