package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/validate"
)

// NotReplayed is in every output that shows a stored result.
const NotReplayed = "a stored result, not a new run"

// Recorded is a stored result, as far as it can be shown without its system. Its texts are printable lines.
type Recorded struct {
	Name    string       // of the algorithm or the test
	Verdict string       // with its reason
	Fails   bool         // it is a violation, or another result for which its command exits with 1
	Grounds []string     // what it rests on, and its caveats
	Story   *story.Story // nil if there is no path

	reason    string // in full
	canReplay bool   // the command replay takes its file
}

// recordedFile is what the reports of all commands and path files have in common.
type recordedFile struct {
	Schema  string `json:"schema"`
	Algo    string `json:"algo"`
	Verdict string `json:"verdict"`

	recordedPath               // of a path file
	Violation    *recordedPath `json:"violation"`

	Broken     *recordedFile   `json:"broken"`     // of twins
	Fixed      json.RawMessage `json:"fixed"`      // of twins; in a comparison, it is a list
	Newer      *recordedFile   `json:"newer"`      // of a comparison
	Validation *recordedFile   `json:"validation"` // of a run
}

type recordedPath struct {
	Property string          `json:"property"`
	Reason   string          `json:"reason"`
	Path     []trace.Step    `json:"path"`
	LoopFrom *int            `json:"loop_from"`
	Story    json.RawMessage `json:"story"`
}

// ReadRecorded reads the JSON report of any command and release, or a path file. Of a comparison, it returns the path of the
// newer variant. Of twins, it returns that of the fixed one if there is any, and otherwise that of the broken one.
func ReadRecorded(text []byte) (*Recorded, error) {
	file := new(recordedFile)
	if err := textfile.Unmarshal(text, file); err != nil {
		return nil, fmt.Errorf("it is not a JSON report of caulk: %w", err)
	}
	part := cmp.Or(file.Broken, file.Newer, file.Validation, file)
	if fixed := new(recordedFile); json.Unmarshal(file.Fixed, fixed) == nil && fixed.Violation != nil {
		part = fixed
	}
	r, path := &Recorded{Name: part.Algo, Verdict: part.Verdict}, part.Violation
	switch {
	case file.Schema == explorer.Schema:
		var whole explorer.Report
		if err := textfile.Unmarshal(text, &whole); err != nil {
			return nil, fmt.Errorf("its report is damaged: %w", err)
		}
		result := words(&whole)
		r.Verdict, r.Grounds = result.Headline, append(result.Grounds(), result.Notes...)
		isByProof := whole.Verdict == explorer.Holds && whole.Effort != nil && whole.Effort.Proved != nil
		if isByProof { // any other headline has its count
			r.Grounds = append(r.Grounds, "size of the proof: "+sizeOfProof(&whole))
		}
		r.Fails = caveats.Fails(&whole) || whole.Violation != nil
	case file.Schema == trace.Schema:
		r.Verdict, path = strings.TrimSuffix("a stored path: "+file.Property, ": "), &file.recordedPath
	case !strings.HasPrefix(file.Schema, "caulk/") || part.Verdict == "":
		return nil, errors.New("it is neither a report of caulk nor a path file")
	default:
		if err := r.describeOther(text, file, path); err != nil {
			return nil, fmt.Errorf("its report is damaged: %w", err)
		}
	}
	const longestName, longestVerdict = 200, 2000
	r.Name, r.Verdict = printable.Line(printable.Shorten(r.Name, longestName)), printable.Line(printable.Shorten(r.Verdict, longestVerdict))
	if path == nil || path.Path == nil {
		return r, nil
	}
	_, err := trace.Read(bytes.NewReader(text))
	r.reason, r.canReplay = path.Reason, err == nil
	r.Story, err = path.story()
	return r, err
}

// sizeOfProof says how many states the proof of a report has, and of which system.
func sizeOfProof(r *explorer.Report) string {
	states := plural(r.States, "state")
	if hasUncountedStates(r) {
		states += " or more"
	}
	if r.Effort.IsOfSystem {
		return states + " of the system itself"
	}
	return states + " of a simpler system"
}

// describeOther sets the verdict of a file that is not the report of one search. That is the outcome of its whole command, because a
// part can be fine although the command has failed. violation is the one that is shown, or nil.
func (r *Recorded) describeOther(text []byte, file *recordedFile, violation *recordedPath) error {
	var outcome string
	switch {
	case file.Newer != nil:
		var c explorer.Comparison
		if err := textfile.Unmarshal(text, &c); err != nil {
			return err
		}
		outcome, r.Fails = outcomeText(new(terminal.Page), &c), c.Broke
		if !c.Older.Complete || !c.Newer.Complete {
			outcome += ", as far as the searches went"
		}
		outcome += timeouts.RestsOn(cmp.Or(c.Newer.TimeoutLimit, c.Older.TimeoutLimit))
	case file.Broken != nil:
		var twins explorer.TwinsReport
		if err := textfile.Unmarshal(text, &twins); err != nil {
			return err
		}
		if twins.Fixed == nil && twins.Broken.Violation != nil {
			return errors.New("it lacks the fixed twin")
		}
		outcome = wording.Twins(&twins, wording.Reader{IsVerbose: true})
		if twins.Fixed != nil {
			fixed := words(twins.Fixed)
			title := printable.Line("the fixed twin in the whole setting: " + string(twins.Fixed.Verdict))
			r.Grounds = slices.Concat([]string{title}, fixed.Premises, fixed.Open, fixed.Caveats)
			r.Fails = caveats.Fails(twins.Fixed)
		}
	default:
		outcome = cmp.Or(file.Verdict, r.Verdict)
		r.Fails = !slices.Contains([]string{string(validate.Valid), cluster.Halted, cluster.Unknown}, outcome)
		var err error
		r.Grounds, err = groundsOfValidation(text)
		if err != nil {
			return err
		}
	}
	r.Verdict = outcome
	if violation != nil {
		r.Verdict += "; the path violates " + violation.Property + ": " + printable.FirstLine(violation.Reason)
	}
	return nil
}

// groundsOfValidation returns the notes in a report of validate or run, and what it has not judged.
func groundsOfValidation(text []byte) (lines []string, err error) {
	var file struct {
		validate.Report
		Validation *validate.Report `json:"validation"`
	}
	if err := textfile.Unmarshal(text, &file); err != nil {
		return nil, err
	}
	r := cmp.Or(file.Validation, &file.Report)
	for _, note := range r.Notes {
		lines = append(lines, "note: "+printable.Line(note))
	}
	if r.NotJudged != "" {
		lines = append(lines, "not all properties were evaluated to the end: "+printable.Line(r.NotJudged))
	}
	return slices.Concat(lines, unjudgedLines(r), assumedLines(r)), nil
}

// story returns the stored story, or else one with only the moves.
func (p *recordedPath) story() (*story.Story, error) {
	if p.Story != nil {
		s, err := story.Decode(p.Story)
		if err != nil {
			return nil, fmt.Errorf("its story is damaged: %w; replay needs only its path", err)
		}
		return s, nil
	}
	hasNoAgent := func(s trace.Step) bool { return min(s.From, s.To) < 0 || max(s.From, s.To) > walk.MostAgents }
	hasNoLoop := p.LoopFrom != nil && (*p.LoopFrom < 0 || *p.LoopFrom >= len(p.Path))
	if hasNoLoop || slices.ContainsFunc(p.Path, hasNoAgent) {
		return nil, errors.New("its path is damaged: it names an agent or a move that cannot exist")
	}
	s := walk.Unrepeated(&model.System{}, p.Path)
	s.LoopFrom, s.End = p.LoopFrom, story.End{Property: p.Property, Reason: printable.FirstLine(p.Reason)}
	return s.Clean(), nil
}

// Write writes the result as text. replay is the command that replays its file, if that is possible.
func (r *Recorded) Write(p *terminal.Page, replay string) {
	p.Line("%s\n%s", p.Paint(terminal.Bold, r.Name), r.Verdict)
	writeLines(p, "", r.Grounds)
	p.Line("")
	if r.Story == nil {
		p.Line("This is %s.", NotReplayed)
		return
	}
	writeStory(p, r.Story)
	p.Line("")
	writeDetails(p, strings.ReplaceAll(strings.TrimSpace(r.reason), "\n", "\n    ")) // indented, so that no line looks like a verdict
	if r.Story.Start == nil {
		p.Line("The file has only the moves, and not what they change.")
	}
	if !r.canReplay {
		p.Line("This is %s.", NotReplayed)
		return
	}
	p.Line("This is %s. To run today's code on the path: %s", NotReplayed, printable.Line(replay))
}
