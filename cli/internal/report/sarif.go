package report

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// object is a JSON object.
type object = map[string]any

// GitHub's code scanning rejects a log with more.
const (
	maxResults = 25_000
	maxSteps   = 10_000 // of one result
)

// sarifRun collects the results of a run, and the rules that they refer to.
type sarifRun struct {
	source         *sourceMap
	rules, results []object
}

// SARIF writes a log in SARIF 2.1.0 (OASIS, 2020). Each property that fails is an error, at the handler of the
// last move of its path; each unhandled message is a warning, at the handler that halts. The verdict and its
// caveats are notifications.
func SARIF(w io.Writer, r *explorer.Report, sys *model.System, algorithm *model.Algorithm) error {
	run := &sarifRun{newSourceMap(sys, algorithm), []object{}, []object{}}
	const ofPanics = "a handler does not panic"
	v := r.Violation
	switch {
	case slices.Contains(caveats.Unrepeated(r), NoPanic):
		run.add(NoPanic, ofPanics, "error", NoPanic+": "+wording.FailsWithoutPath, nil)
	case v == nil:
	case v.Property == NoPanic:
		run.add(NoPanic, ofPanics, "error", printable.FirstLine(v.Reason), v.Path)
	case subjectIn(r).isUnlisted(r):
		run.add(v.Property, v.Property, "error", printable.FirstLine(v.Reason), v.Path)
	}
	for _, q := range r.Properties {
		if text, path := failure(r, q); text != "" {
			run.add(q.Name, cmp.Or(docOf(q.Name, sys.Properties), q.Name), "error", q.Name+": "+text, path)
		}
	}
	notes := []object{{"level": "note", "message": sarifText(Verdict(r))}}
	for _, line := range words(r).Caveats {
		notes = append(notes, object{"level": "warning", "message": sarifText(line)})
	}
	if r.Unhandled != nil {
		for i, a := range *r.Unhandled {
			if len(run.results) >= maxResults {
				notes = append(notes, object{"level": "warning", "message": sarifText("left out: " + plural(len(*r.Unhandled)-i, "more unhandled message"))})
				break
			}
			text := strings.TrimSuffix(pairTitle(a, sys), ":")
			run.add("unhandled", "an agent has a rule for every message that it may receive", "warning", text, a.Path)
		}
	}
	driver := object{"name": "caulk", "rules": run.rules}
	invocation := object{"executionSuccessful": true, "toolExecutionNotifications": notes}
	return output.JSON(w, object{
		"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0",
		"runs": []object{{"tool": object{"driver": driver}, "invocations": []object{invocation}, "results": run.results}},
	})
}

// add adds a result at the last handler of the path to it.
func (run *sarifRun) add(rule, description, level, text string, path []trace.Step) {
	index := slices.IndexFunc(run.rules, func(r object) bool { return r["id"] == rule })
	if index < 0 {
		index = len(run.rules)
		run.rules = append(run.rules, object{"id": rule, "shortDescription": sarifText(description)})
	}
	flow, at := run.source.flow(path)
	if len(flow) > maxSteps {
		flow = flow[len(flow)-maxSteps:]
		text += fmt.Sprintf(" (only the last %s are shown)", plural(maxSteps, "move"))
	}
	result := object{"ruleId": rule, "ruleIndex": index, "level": level, "message": sarifText(text), "locations": []object{at.sarif()}}
	if len(flow) > 0 {
		result["codeFlows"] = []object{{"threadFlows": []object{{"locations": flow}}}}
	}
	run.results = append(run.results, result)
}

// flow returns the locations of a path, and the position of its result: the last handler, or the last call of a
// service. GitHub rejects a log in which a step has no file, so a step that runs no code, such as a
// crash, stays at the position of the step before it, or else at that of the result.
func (s *sourceMap) flow(path []trace.Step) (flow []object, last position) {
	var positions []position
	var texts []string
	last = subjectOf(s.sys).locate(s, path, func(at position, text string) {
		positions = append(positions, at)
		texts = append(texts, text)
	})
	at := last
	for i, text := range texts {
		if positions[i].line > 0 {
			at = positions[i]
		}
		location := at.sarif()
		location["message"] = sarifText(strings.TrimSpace(fmt.Sprintf("%d  %s", i+1, text)))
		flow = append(flow, object{"location": location})
	}
	return flow, last
}

// sarifEscapes keeps a text from being read as a placeholder (section 3.11.5) or as a link (3.11.6).
var sarifEscapes = strings.NewReplacer("{", "{{", "}", "}}", "](", "] (")

func sarifText(text string) object { return object{"text": sarifEscapes.Replace(printable.Line(text))} }

// position is a position in the source code. The zero value is unknown.
type position struct {
	file string // with slashes; relative to the root if the file is below it
	line int
}

// sarif returns a location, which is empty for an unknown position.
func (at position) sarif() object {
	if at.line == 0 {
		return object{}
	}
	u := url.URL{Path: at.file}
	if path.IsAbs(at.file) {
		u.Scheme = "file"
	}
	return object{"physicalLocation": object{
		"artifactLocation": object{"uri": u.String()}, "region": object{"startLine": at.line},
	}}
}

// sourceMap finds the source code of handlers.
type sourceMap struct {
	sys       *model.System
	algorithm *model.Algorithm
	root      string // of the repository; without one, the current folder
	module    string // path of the main module, which begins the file names in builds with -trimpath
}

func newSourceMap(sys *model.System, algorithm *model.Algorithm) *sourceMap {
	s := &sourceMap{sys: sys, algorithm: algorithm}
	here, _ := os.Getwd()
	s.root = cmp.Or(folderWith(here, ".git"), subjectOf(sys).root(here))
	if info, ok := debug.ReadBuildInfo(); ok {
		s.module = info.Main.Path
	}
	return s
}

// folderWith returns the nearest folder, from one upwards, that contains a file; or "".
func folderWith(folder, file string) string {
	for ; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if _, err := os.Stat(filepath.Join(folder, file)); err == nil {
			return folder
		}
	}
	return ""
}

// handler returns the position of the agent's function that makes a step: Receive, an own
// action, Fresh or Restart.
func (s *sourceMap) handler(step trace.Step) position {
	kind, action := model.Act, step.Move
	if k, ok := engine.Named(model.MoveKinds(), step.Move); ok {
		kind, action = k, ""
	}
	if s.sys.Has(step.To) != nil {
		return position{}
	}
	return s.position(kind.Entries(s.sys.Node(step.To), action))
}

// lastHandler returns the handler of the last move that is not a fault, because a later
// fault only reveals its error. Without such a move, it returns the function that makes
// the system.
func (s *sourceMap) lastHandler(path []trace.Step) position {
	for _, step := range slices.Backward(path) {
		if kind, ok := engine.Named(model.MoveKinds(), step.Move); ok && kind.Fault() {
			continue
		}
		if at := s.handler(step); at.line > 0 {
			return at
		}
	}
	// A method value has no source of its own. Then any function will do, so that the log is accepted.
	return s.position([]uintptr{reflect.ValueOf(s.algorithm.Make).Pointer(), reflect.ValueOf(model.IDs).Pointer()})
}

// livePrefix begins the names of the handlers that package live makes of a user's adapter.
const livePrefix = "github.com/caulk-go/caulk/live."

// position returns the position of the first function that is neither generated nor of live.
func (s *sourceMap) position(entries []uintptr) position {
	for _, pc := range entries {
		f := runtime.FuncForPC(pc)
		if f == nil || strings.HasPrefix(f.Name(), livePrefix) {
			continue
		}
		if file, line := f.FileLine(pc); !strings.HasPrefix(file, "<") && line > 0 {
			return position{s.relative(file), line}
		}
	}
	return position{}
}

func (s *sourceMap) relative(file string) string {
	if !filepath.IsAbs(file) { // built with -trimpath
		return strings.TrimPrefix(filepath.ToSlash(file), s.module+"/")
	}
	if rel, err := filepath.Rel(s.root, file); err == nil && filepath.IsLocal(rel) {
		file = rel
	}
	return filepath.ToSlash(file)
}
