package gate

import (
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	entryOfIndex = regexp.MustCompile(`(?m)^(failed|unread|unknown|passed): (\S+)`)
	kindOfCaveat = regexp.MustCompile(`(?m)^Caveat \(([a-z-]+)\)`)
	verdictWord  = regexp.MustCompile(`\b(violated|holds|is fixed|incomplete)\b|(?m:^valid$)`)
)

// observeIndex returns the result that caulk show gives to each check in a folder of artifacts, and
// the stored lines of verdicts that the index has.
func observeIndex(s subject) facts {
	found := facts{}
	for _, entry := range entryOfIndex.FindAllStringSubmatch(s.mustCaulk("show --verbose .").stdout, -1) {
		found[entry[2]] = entry[1]
	}
	found["the number of checks"] = fmt.Sprint(len(found))
	index := html.UnescapeString(read(s.t, filepath.Join(s.dir, "index.html")))
	for _, file := range glob(s.t, s.dir, "*/*outcome.json") {
		outcome := decode[struct {
			Test    string
			Verdict []string
		}](s.t, read(s.t, file))
		for i, line := range outcome.Verdict {
			if strings.Contains(index, line) {
				found[fmt.Sprintf("line %d of the verdict of %s", i+1, outcome.Test)] = "shown"
			}
		}
	}
	return found
}

// observeRecorded returns what caulk show prints of each stored report, apart from its wording.
func observeRecorded(s subject) facts {
	found := facts{}
	for _, file := range glob(s.t, s.dir, "*.json") {
		name := filepath.Base(file)
		r := s.mustCaulk("show", file)
		if r.hasUnknownKey() {
			s.t.Error(r.stderr)
		}
		text := r.stdout
		var caveats []string
		for _, caveat := range kindOfCaveat.FindAllStringSubmatch(text, -1) {
			caveats = append(caveats, caveat[1])
		}
		hasStory := stepOfStory.MatchString(text) && !strings.Contains(text, "only the moves")
		found[name] = fmt.Sprintf("%s, caveats %v, %d steps, story %t", verdictWord.FindString(text), caveats, len(stepOfStory.FindAllString(text, -1)), hasStory)
		for _, detail := range slices.Concat(s.shownDetails(file, text), s.shownTexts(file, text)) {
			found[name+" "+detail] = "shown"
		}
		for _, field := range s.shownFields(file, hasStory) {
			found[name+" the field "+field] = "shown"
		}
	}
	return found
}

var earlierMove = regexp.MustCompile(`\bmove \d+`)

// shownDetails names the optional parts of a stored report that are in the output of caulk show:
// the texts of caveats, why a property is open, and the earlier move to which a step refers.
func (s subject) shownDetails(file, output string) (details []string) {
	stored := decode[struct {
		Caveats    []struct{ Kind, Text string }
		Properties []struct {
			Name    string
			WhyOpen string `json:"why_open"`
		}
	}](s.t, read(s.t, file))
	for _, c := range stored.Caveats {
		if strings.Contains(output, c.Text) {
			details = append(details, "the text of the caveat "+c.Kind)
		}
	}
	for _, p := range stored.Properties {
		if p.WhyOpen != "" && strings.Contains(output, p.WhyOpen) {
			details = append(details, fmt.Sprintf("why %q is open", p.Name))
		}
	}
	for _, step := range stepOfStory.FindAllStringSubmatch(output, -1) {
		for _, move := range earlierMove.FindAllString(step[2], -1) {
			details = append(details, fmt.Sprintf("step %s refers to %s", step[1], move))
		}
	}
	return details
}

// shownTexts names the further texts of a stored report that are in the output of caulk show, which
// can wrap them: what has never happened, the fairness and the remedy of an effort, why a property
// is not judged, and what the fixed twin does instead.
func (s subject) shownTexts(file, output string) (details []string) {
	stored := decode[struct {
		NeverHappened string `json:"never_happened"`
		Effort        struct {
			Fairness string
			Remedy   struct{ Lowered map[string]int }
		}
		Properties []struct {
			Name      string
			NotJudged string `json:"not_judged"`
		}
		Broken struct {
			Violation struct {
				Story struct{ Steps []struct{ Fix string } }
			}
		}
	}](s.t, read(s.t, file))
	texts := facts{"what has never happened": stored.NeverHappened, "the fairness": stored.Effort.Fairness}
	for name, value := range stored.Effort.Remedy.Lowered {
		texts["the remedy's "+name] = fmt.Sprint(name, "=", value)
	}
	for _, p := range stored.Properties {
		texts[fmt.Sprintf("why %q is not judged", p.Name)] = p.NotJudged
	}
	for i, step := range stored.Broken.Violation.Story.Steps {
		if step.Fix != "" { // without the prefix, it can be a change of another step
			texts[fmt.Sprint("the fix of step ", i+1)] = "move: " + step.Fix
		}
	}
	unwrapped := strings.Join(strings.Fields(output), " ")
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if texts[name] != "" && strings.Contains(unwrapped, texts[name]) {
			details = append(details, name)
		}
	}
	return details
}

// rewordedFields are the fields of reports that caulk show puts into its own words.
var rewordedFields = []string{
	"assumes", "at_least", "broken", "caveats", "deadline", "factors", "forecast", "gone", "has_bug",
	"left_out", "lower", "memory_bytes", "timeout_limit", "unaware", "without_clocks", "work",
}

// shownFields returns the rewordedFields without which caulk show makes another text or picture of
// a stored report.
func (s subject) shownFields(file string, hasStory bool) (fields []string) {
	s = s.in(s.t, "")
	show := func(report string) string {
		check(s.t, os.WriteFile(filepath.Join(s.dir, "report.json"), []byte(report), 0o644))
		if !hasStory {
			return s.caulk("show report.json").stdout
		}
		text := s.caulk("show report.json --sequence path.svg").stdout // it refuses twins without "broken"
		return text + read(s.t, filepath.Join(s.dir, "path.svg"))
	}
	stored := read(s.t, file)
	whole := show(stored)
	if show(stored) != whole {
		s.t.Fatalf("caulk shows %s in two ways", filepath.Base(file))
	}
	for _, field := range rewordedFields {
		without := strings.ReplaceAll(stored, `"`+field+`":`, `"unknown":`)
		if without != stored && show(without) != whole {
			fields = append(fields, field)
		}
	}
	return fields
}

// observeShop runs tests that open a path as plain Go and checkpoints with caveats, and a generated test, which must fail.
func observeShop(s subject) facts {
	user := s.keptUser("")
	found := s.runGenerated(user, "shop") // it lends the files, and reports every test that fails
	for name, test := range user.tests(goTest(user, "-vet=off", "-count=1", "-json", "./shop")) {
		if _, isGenerated := found[name]; !isGenerated {
			found[name] = test.action
		}
	}
	return found
}
