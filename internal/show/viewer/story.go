package viewer

import (
	"encoding/json"
	"os"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/chart"
	"github.com/caulk-go/caulk/internal/show/steps"
)

// Story is the story of a service as story.js reads it.
type Story struct {
	Steps    []step // the first is the start
	Fakes    []string
	Data     [][]Table                 // each value of a fake, once
	Sources  map[string]map[int]string // the lines around those of the steps, by file and number
	Sequence string                    // as SVG; empty in the story of a cluster
	Command  string
}

type step struct {
	Who, What, Site, Time string
	Stack                 []steps.Frame
	Logs                  []steps.Log
	Fault                 bool
	Moves                 int
	Data                  []int // of each fake: an index in Story.Data
}

// NewStory returns a story with its data as tables, and its source code, as far as that can be read. wrong is the
// violation at its end; it can be empty.
func NewStory(told *steps.Story, wrong string) *Story {
	s := &Story{Fakes: told.Lanes[:len(told.Start.Data)], Sources: map[string]map[int]string{}, Command: told.Command}
	if told.Timeline == nil {
		drawn := chart.OfStory(told)
		drawn.End = wrong
		s.Sequence = drawn.SVG()
	}
	known := map[string]int{}
	files := map[string][]string{}
	for _, from := range append([]steps.Step{told.Start}, told.Steps...) {
		to := step{Who: from.Who, What: from.What, Site: from.Site(), Stack: from.Stack, Logs: from.Logs, Fault: from.Fault, Moves: from.Moves}
		if from.Time > 0 {
			to.Time = from.Time.String()
		}
		for _, data := range from.Data {
			to.Data = append(to.Data, s.addData(Tables(data), known))
		}
		for _, f := range from.Stack {
			s.addSource(f, files)
		}
		s.Steps = append(s.Steps, to)
	}
	return s
}

func (s *Story) addData(tables []Table, known map[string]int) int {
	key, _ := json.Marshal(tables) // they contain only strings
	if _, ok := known[string(key)]; !ok {
		known[string(key)] = len(s.Data)
		s.Data = append(s.Data, tables)
	}
	return known[string(key)]
}

// around is the number of lines that a page contains before and after that of a step. A page is passed on, so it
// has no whole files.
const around = 20

func (s *Story) addSource(f steps.Frame, files map[string][]string) {
	if s.Sources[f.File] == nil {
		s.Sources[f.File] = map[int]string{}
		content, _ := os.ReadFile(f.File) // the page says if it has no source
		for line := range strings.Lines(string(content)) {
			files[f.File] = append(files[f.File], strings.TrimRight(line, "\r\n"))
		}
	}
	lines := files[f.File]
	for n := max(f.Line-around, 1); n <= min(f.Line+around, len(lines)); n++ {
		s.Sources[f.File][n] = lines[n-1]
	}
}

// StoryHTML returns the page of a test as one file. told is the path to the violation in the verdict, or nil if
// there is none. The report is the result as text.
func StoryHTML(test, verdict string, told *steps.Story, report string) ([]byte, error) {
	const longestName, longestVerdict = 200, 2000 // the report has them in full
	verdict = printable.Shorten(verdict, longestVerdict)
	answers := map[string]any{"test": printable.Shorten(test, longestName), "verdict": verdict}
	if told != nil {
		answers["story"] = NewStory(told, verdict)
	}
	if told != nil && told.Timeline != nil {
		answers["lanes"], answers["timeline"] = told.Lanes, told.Timeline
		return HTML("timeline/cluster.js", answers, report)
	}
	return HTML("saved/storyfile.js", answers, report)
}
