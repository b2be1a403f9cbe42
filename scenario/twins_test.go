package scenario

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// upTo returns a twin that counts three timeouts, and must stay below a number.
func upTo(limit int) explorer.Twin {
	below := model.Always("below", func(v model.View) error {
		if model.StateOf[int](v, 1) >= limit {
			return errTooHigh
		}
		return nil
	})
	return explorer.Twin{System: model.System{
		Agents: []model.Node{model.Of(ticker{})}, Budgets: map[model.Budget]int{model.Timeouts: 3}, Properties: []model.Property{below},
	}}
}

var errTooHigh = errors.New("it is too high")

// stopper is a ticker that stops at a number.
type stopper struct {
	ticker
	last int
}

func (s stopper) Actions() []model.Action[int, claim] {
	actions := s.ticker.Actions()
	actions[0].Do = func(n int) (int, []model.Message[claim], bool) { return n + 1, nil, n < s.last }
	return actions
}

// stopsAt returns upTo(2) with an agent that stops at a number.
func stopsAt(last int) explorer.Twin {
	twin := upTo(2)
	twin.System.Agents[0] = model.Of(stopper{last: last})
	return twin
}

func TestRunTwins(t *testing.T) {
	RunTwins(t, []Twins{{Name: "fixed", Broken: stopsAt(2), Fixed: stopsAt(1), Property: "below", MustProve: true, Strict: true}})
	for says, pair := range map[string]Twins{
		"The broken twin must have a violation": {Broken: upTo(9), Fixed: upTo(9)},
		`violates "below", want "other"`:        {Broken: upTo(2), Fixed: upTo(9), Property: "other"},
		"the verdict is violated":               {Broken: upTo(2), Fixed: upTo(3)},
		"on the same path as the fixed twin":    {Broken: upTo(2), Fixed: upTo(2)},
	} {
		if failure := checkTwins(t.Context(), t, pair, time.Minute); !strings.Contains(failure, says) {
			t.Errorf("want a failure with %q, got:\n%s", says, failure)
		}
	}
}

// The same code has no violation with fewer timeouts, but that is no fix.
func TestAnotherSettingIsNoFix(t *testing.T) {
	fewer := upTo(2)
	fewer.System.Budgets[model.Timeouts] = 1
	r, err := explorer.ExploreTwins(t.Context(), upTo(2), fewer, explorer.Options{Effort: 1})
	if err != nil {
		t.Fatal(err)
	}
	if line := wording.Twins(r, wording.Reader{}); !strings.Contains(line, "the settings differ") {
		t.Errorf("the line does not name the difference: %s", line)
	}
	if failure := checkTwins(t.Context(), t, Twins{Broken: upTo(2), Fixed: fewer, MustProve: true}, time.Minute); failure == "" {
		t.Error("MustProve accepts another setting as a fix")
	}
}

// A real fix can change the property, too, so the test can accept that.
func TestAWeakerPropertyIsACaveat(t *testing.T) {
	pair := Twins{Broken: upTo(2), Fixed: upTo(9), MustProve: true}
	wantFailure(t, "by default", checkTwins(t.Context(), t, pair, time.Minute), "(other-property)")
	pair.Accept = []explorer.Caveat{{Kind: explorer.CaveatOtherProperty}}
	wantFailure(t, "accepted", checkTwins(t.Context(), t, pair, time.Minute), "")
}

// eastern sends itself a time, whose zone it depends on unless it is fixed.
type eastern struct{ isFixed bool }

func (eastern) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[time.Time]) {
	return 0, []model.Message[time.Time]{{To: self, Body: time.Unix(0, 0).In(time.FixedZone("east", 3600))}}
}

func (a eastern) Receive(_ int, m model.Message[time.Time]) (int, []model.Message[time.Time]) {
	if m.Body.Hour() == 1 && !a.isFixed {
		return 2, nil
	}
	return 1, nil
}

func TestNothingProvesAFixOfPlainGo(t *testing.T) {
	pair := Twins{Broken: upTo(2), Fixed: upTo(2), Strict: true}
	pair.Broken.System.Budgets, pair.Fixed.System.Budgets = nil, nil
	pair.Broken.System.Agents[0], pair.Fixed.System.Agents[0] = model.Of(eastern{}), model.Of(eastern{isFixed: true})
	wantFailure(t, "no proof is needed", checkTwins(t.Context(), t, pair, time.Minute), "")
	pair.MustProve = true
	wantFailure(t, "a proof", checkTwins(t.Context(), t, pair, time.Minute), "a sample, which can prove nothing\n")
	wantFailure(t, "the cure", checkTwins(t.Context(), t, pair, time.Minute), "Remove MustProve.")
}

// The test runs itself as another process, which the fixed twin ends at once, or lets pass.
func TestTheBrokenTwinOutlivesItsTest(t *testing.T) {
	const variable = "CAULK_TEST_ENDING"
	if ending := os.Getenv(variable); ending != "" {
		fixed := stopsAt(1)
		fixed.System.Properties = append(fixed.System.Properties, model.Always("alive", func(model.View) error {
			if ending == "exit" {
				os.Exit(2)
			}
			return nil
		}))
		RunTwins(t, []Twins{{Name: "pair", Broken: stopsAt(2), Fixed: fixed}})
		return
	}
	for ending, summaries := range map[string]int{"exit": 0, "pass": 1} {
		dir := t.TempDir()
		summary := filepath.Join(dir, "summary.md")
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.artifacts", "-test.outputdir="+dir)
		cmd.Env = append(cmd.Environ(), variable+"="+ending, "CAULK_SUMMARY="+summary)
		out, _ := cmd.CombinedOutput() // one ending fails
		if strings.Count(string(out), `/pair: the broken twin violates "below" after 2 moves;`) != 1 {
			t.Errorf("%s: the violation is not announced once:\n%s", ending, out)
		}
		files := map[string]string{}
		_ = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
			text, _ := os.ReadFile(name)
			files[filepath.Base(name)] = string(text)
			return err
		})
		isMissing := func(file string) bool { return files["broken-"+file] == "" }
		if slices.ContainsFunc([]string{"outcome.json", "report.json", pathFile, outcome.PageFile}, isMissing) {
			t.Errorf("%s: a file of the broken twin is missing:\n%s", ending, out)
		}
		if got := strings.Count(files["summary.md"], "/pair/broken\n"); got != summaries {
			t.Errorf("%s: the summary has the broken twin %d times, want %d", ending, got, summaries)
		}
		for _, file := range []string{"broken-report.txt", "broken-path.dot"} {
			if hasMark := strings.Contains(files[file], "the fix "); hasMark != (ending == "pass") {
				t.Errorf("%s: %s is:\n%s", ending, file, files[file])
			}
		}
	}
}
