package cli

import (
	"flag"
	_ "github.com/caulk-go/caulk/internal/harness/testcall" // defines the flags of tests
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/kballard/go-shellquote"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	_ "github.com/caulk-go/caulk/internal/harness/testcall" // defines the flags of tests
	"github.com/caulk-go/caulk/model"
)

// runLine runs a command line, and returns its standard output and standard error.
func runLine(t *testing.T, algorithms []model.Algorithm, line string) (out, errs string, status int) {
	t.Helper()
	words, err := shellquote.Split(line)
	if err != nil {
		t.Fatalf("%s: %s", line, err)
	}
	var o, e strings.Builder
	status = Run(t.Context(), algorithms, words, Streams{In: strings.NewReader(""), Out: &o, Err: &e})
	return o.String(), e.String(), status
}

func helpText(t *testing.T, arguments string) string {
	t.Helper()
	out, errs, status := runLine(t, algos.All(), "caulk help "+arguments)
	if status != command.StatusOK {
		t.Fatalf("help %s: %s", arguments, errs)
	}
	return out
}

func TestHelpFitsOnAScreen(t *testing.T) {
	const most = 45
	names := []string{""}
	for _, cmd := range newProgram("caulk", Streams{}).Commands {
		names = append(names, cmd.Name)
	}
	for _, name := range names {
		if lines := strings.Count(helpText(t, name), "\n"); lines > most {
			t.Errorf("help %s has %d lines", name, lines)
		}
	}
}

func TestHelpLeadsToEveryFlag(t *testing.T) {
	topic := regexp.MustCompile(`(?m)^  ([a-z]+) +--`)
	for _, cmd := range newProgram("caulk", Streams{}).Commands {
		byTopic := helpText(t, cmd.Name)
		if _, topics, found := strings.Cut(byTopic, "More, by topic"); found {
			for _, match := range topic.FindAllStringSubmatch(topics, -1) {
				byTopic += helpText(t, cmd.Name+" "+match[1])
			}
		}
		all := helpText(t, cmd.Name+" all")
		for _, f := range cmd.Flags {
			entry := regexp.MustCompile(`(?m)^  --` + f.Name + `\s`)
			if !entry.MatchString(byTopic) || !entry.MatchString(all) {
				t.Errorf("the help of %s lacks --%s", cmd.Name, f.Name)
			}
		}
	}
}

func TestFirstExampleIsThatOfTheREADME(t *testing.T) {
	readme, err := os.ReadFile("../README.md")
	if err != nil {
		t.Fatal(err)
	}
	first := regexp.MustCompile(`caulk explore .*\w`)
	for _, name := range []string{"", "explore"} {
		_, examples, _ := strings.Cut(helpText(t, name), "Examples:")
		if got, want := first.FindString(examples), first.Find(readme); got != string(want) {
			t.Errorf("help %s: %s, want %s", name, got, want)
		}
	}
}

func TestHelpOfCheckHasTheFlagsOfTests(t *testing.T) {
	text := helpText(t, "check")
	count := 0
	flag.VisitAll(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "caulk.") {
			return
		}
		count++
		if !strings.Contains(text, "\n  -"+f.Name) {
			t.Errorf("it lacks -%s", f.Name)
		}
	})
	if listed := strings.Count(text, "\n  -caulk."); listed != count {
		t.Errorf("it lists %d flags of %d", listed, count)
	}
	if !strings.Contains(text, outcome.SummaryVariable) {
		t.Errorf("it lacks %s", outcome.SummaryVariable)
	}
}

func TestAlgosNamesEveryAlgorithm(t *testing.T) {
	out, _, _ := runLine(t, algos.All(), "caulk algos")
	for _, a := range algos.All() {
		listed := regexp.MustCompile(`(?m)^  ` + a.Name + ` |\(broken:.* ` + a.Name + `[,)]`)
		if n := len(listed.FindAllString(out, -1)); n != 1 || a.Subject == "" {
			t.Errorf("%s is listed %d times, under %q", a.Name, n, a.Subject)
		}
	}
}
