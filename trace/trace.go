// Package trace reads, writes and replays paths.
//
// A path file has a Setting, which names the system, and the moves of the path as
// Steps. Replay makes the moves again and returns an Outcome.
package trace

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// Schema is the name of the path file's format.
const Schema = "caulk/path/v1"

// Step is one move of a path, in reports and path files.
type Step struct {
	Move  string   `json:"move"`           // deliver, wipe, ... or the name of an own action
	Label string   `json:"label"`          // of the arrow in a diagram
	From  model.ID `json:"from"`           // the sender of the message, or the same as To
	To    model.ID `json:"to"`             // the agent that the move is about
	Body  string   `json:"body,omitempty"` // the whole message; it distinguishes messages with the same label
	State string   `json:"state"`          // the label of the system state after the move; empty if the handler panics

	// AsPlainGo marks the moves of a path that needs values as handlers have returned them, and not copies: see stepper.Stepper.AsPlainGo.
	AsPlainGo bool `json:"as_plain_go,omitempty"`

	// MaxBehind is set for the moves that can break a connection of tcp. It is how many connections an
	// end could be behind its peer when the path was made; see model.System.MaxBehind.
	MaxBehind int `json:"max_behind,omitempty"`

	// InLibraries marks the moves of a path of a service that also switches in the goroutines that
	// libraries start.
	InLibraries bool `json:"in_libraries,omitempty"`

	// IndirectRanges marks the moves of a path of a service that also chooses the order in which
	// reflect, encoding/gob and encoding/json/v2 visit a map.
	IndirectRanges bool `json:"indirect_ranges,omitempty"`
}

// Text returns the label with the sender of the message, also if the label has none because the message
// is model.Anonymous.
func (s Step) Text() string {
	if s.From == 0 {
		return s.Label
	}
	return strings.Replace(s.Label, ";->", fmt.Sprintf(";%d->", s.From), 1)
}

// StepOf returns a move of a stepper as a step of a path.
func StepOf(s *stepper.Stepper, c stepper.Choice) Step {
	step := Step{Move: c.Move.Name(), Label: c.Label, From: c.Move.From, To: c.Move.To, Body: c.Body, AsPlainGo: s.IsPlainGo()}
	if c.Move.Kind.Fault() || c.Move.Kind == model.Recover {
		step.MaxBehind, _ = s.System().Behind()
	}
	if !c.Next.IsZero() {
		step.State = s.Label(c.Next)
	}
	return step
}

// Path is the content of a path file.
type Path struct {
	Setting *Setting // nil for a list of labels
	Steps   []Step   // with nothing but labels for a list of labels

	Property string // the property that the path violates; empty if the file does not name it

	// LoopFrom is the number of the move, counted from 0, from which on all moves repeat
	// for ever. It is for properties about whole runs; nil if the run stays in the last
	// state.
	LoopFrom *int
}

// MaxBehind returns the limit of model.System.MaxBehind with which the path was made. It is 0 for a
// path of v0.1.9 or an earlier release.
func (p Path) MaxBehind() (limit int) {
	for _, step := range p.Steps {
		limit = max(limit, step.MaxBehind)
	}
	return limit
}

// Read reads a path from a path file, from a report with a violation, or from a JSON
// list of labels. It returns a one-line error, without the file's name, if the file is
// none of these, or has more than 256 MiB or 2,000,000 moves. The text can be UTF-8, with or
// without a byte order mark, or UTF-16 with one.
func Read(r io.Reader) (Path, error) {
	data, err := textfile.ReadStream(r, "", textfile.Report)
	if err != nil {
		return Path{}, err
	}
	text := bytes.TrimSpace(data)
	if len(text) == 0 {
		return Path{}, errors.New("it is empty: replay needs a path file, a report or a JSON list of labels")
	}
	if err := textfile.Unmarshal(data, new(json.RawMessage)); err != nil {
		return Path{}, fmt.Errorf("it is not JSON: %w", err)
	}
	switch text[0] {
	case '[':
		steps, err := readSteps(data, true)
		return Path{Steps: steps}, err
	case '{':
		return readObject(data, false)
	}
	return Path{}, errors.New("it is neither a path file nor a report (JSON objects) nor a JSON list of labels")
}

// The schemas of reports with paths, which packages explorer, validate and cluster
// write. They import this package.
const (
	reportSchema   = "caulk/report/v1"
	validateSchema = "caulk/validate/v1"
	runSchema      = "caulk/run/v1"
)

// violation is what path files and reports have in common.
type violation struct {
	Property string              `json:"property"`
	LoopFrom *int                `json:"loop_from"`
	Start    map[model.ID]string `json:"start"` // if the system has several
	Path     json.RawMessage     `json:"path"`
	NoPath   string              `json:"no_path"` // why a report of traces has no path
}

// readObject reads a path file or a report. isInRun says that it is the "validation" in the report of a run.
func readObject(data []byte, isInRun bool) (Path, error) {
	var f struct {
		Schema string `json:"schema"`
		Setting
		violation // of a path file

		Verdict    string          `json:"verdict"`
		Violation  *violation      `json:"violation"`  // of a report
		Validation json.RawMessage `json:"validation"` // of the report of a run: another report
	}
	if err := unmarshal(data, &f); err != nil {
		return Path{}, err
	}
	v, s := f.violation, f.Setting
	switch f.Schema {
	case runSchema:
		if isInRun {
			return Path{}, errors.New(`its "validation" is the report of another run: caulk writes no such file, so check that it is the right one`)
		}
		if len(f.Validation) == 0 || f.Validation[0] != '{' {
			return Path{}, errors.New(`it is the report of a run without a "validation"`)
		}
		return readObject(f.Validation, true)
	case reportSchema, validateSchema:
		switch {
		case f.Violation == nil:
			return Path{}, fmt.Errorf("it is a report without a violation (verdict %.60q): there is no path to replay", f.Verdict)
		case string(f.Violation.Path) == "null" && f.Violation.NoPath != "":
			return Path{}, fmt.Errorf("the model has no path to its violation: %.200s", f.Violation.NoPath)
		case f.Violation.Path == nil:
			return Path{}, errors.New(`it is a report whose violation has no "path"`)
		}
		v = *f.Violation
	case Schema:
	case "":
		return Path{}, errors.New(`it has no "schema": it is neither a path file nor a report of caulk`)
	default:
		return Path{}, fmt.Errorf("its schema is %.60q: this version of caulk reads %s and %s", f.Schema, Schema, reportSchema)
	}
	if v.Path == nil {
		return Path{}, errors.New(`it has no "path"`)
	}
	steps, err := readSteps(v.Path, false)
	switch l := v.LoopFrom; {
	case err != nil:
		return Path{}, err
	case l != nil && (*l < 0 || *l >= len(steps)):
		return Path{}, fmt.Errorf(`its "loop_from" is %d: it must be at least 0 and less than %d, the length of the path`, *l, len(steps))
	case s.Algo == "":
		return Path{}, errors.New(`it has no "algo"`)
	case s.Agents < 1:
		return Path{}, fmt.Errorf(`its "agents" is %d: a system needs at least one`, s.Agents)
	}
	s = s.complete()
	s.OtherStarts = nil // a path has one start
	if v.Start != nil {
		s.Starts = v.Start
	}
	return Path{Setting: &s, Steps: steps, Property: v.Property, LoopFrom: v.LoopFrom}, nil
}

// readSteps reads a JSON list of steps, or of labels alone.
func readSteps(list []byte, labels bool) ([]Step, error) {
	var elements []json.RawMessage
	if err := json.Unmarshal(list, &elements); err != nil || elements == nil {
		return nil, errors.New("its path is not a list")
	}
	steps := make([]Step, len(elements))
	for i, element := range elements {
		target := any(&steps[i])
		if labels {
			target = &steps[i].Label
		}
		if err := unmarshal(element, target); err != nil {
			return nil, fmt.Errorf("step %d of its path: %w", i+1, err)
		}
		if steps[i].Label == "" {
			return nil, fmt.Errorf("step %d of its path has no label", i+1)
		}
	}
	return steps, nil
}

// unmarshal is json.Unmarshal with a better error for a value of the wrong type.
func unmarshal(text []byte, v any) error {
	err := json.Unmarshal(text, v)
	mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	if mismatch.Field == "" {
		return fmt.Errorf("it has the wrong type: %s", mismatch.Value)
	}
	return fmt.Errorf("%.60q has the wrong type: %s", mismatch.Field, mismatch.Value)
}

// Write writes a path file, with a line for each step. The path must have a setting. The output is
// deterministic.
func Write(w io.Writer, p Path) error {
	s := p.Setting.complete()
	s.OtherStarts = nil // a path has one start
	var file bytes.Buffer
	e := json.NewEncoder(&file)
	e.SetEscapeHTML(false) // for the arrows in labels
	if err := e.Encode(struct {
		Schema string `json:"schema"`
		Setting
		Property string `json:"property,omitempty"`
		LoopFrom *int   `json:"loop_from,omitempty"`
	}{Schema, s, p.Property, p.LoopFrom}); err != nil {
		return err
	}
	file.Truncate(file.Len() - len("}\n"))
	file.WriteString(`,"path":[`)
	for i, step := range p.Steps {
		if i > 0 {
			file.Truncate(file.Len() - len("\n"))
			file.WriteByte(',')
		}
		file.WriteByte('\n')
		if err := e.Encode(step); err != nil {
			return err
		}
	}
	file.WriteString("]}\n")
	_, err := file.WriteTo(w)
	return err
}
