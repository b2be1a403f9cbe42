package testcall

import (
	"flag"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/nocgo"
	"github.com/caulk-go/caulk/internal/harness/testflag"
)

func TestPathBelongsToOneCall(t *testing.T) {
	first, second := Next(t), Next(t)
	_, value, _ := strings.Cut(first.Command("abc"), testflag.PathFlag+"=")
	parse := func(word string) (string, bool) { return word, word != "" }
	for call, want := range map[Call]bool{first: true, second: false} {
		if word, isOwn, err := ParsePath(call, value, parse); word != "abc" || isOwn != want || err != nil {
			t.Errorf("call %d reads %s as %q, %t, %v", call.Number, value, word, isOwn, err)
		}
	}
	if _, _, err := ParsePath(first, "abc", parse); err == nil {
		t.Error("a path without the ID of its call is accepted")
	}
}

func TestKeptFilesAreFoundByExtension(t *testing.T) {
	t.Chdir(t.TempDir())
	c := Next(t)
	for _, extension := range []string{".a", ".b"} {
		if err := c.keep([]byte(extension), extension); err != nil {
			t.Fatal(err)
		}
	}
	names, err := c.kept(".b")
	if err != nil || len(names) != 1 {
		t.Fatalf("kept returns %q, %v", names, err)
	}
	if content, _ := os.ReadFile(names[0]); string(content) != ".b" {
		t.Errorf("%s contains %q", names[0], content)
	}
}

func TestKeptFilesWhoseNamesHaveChanged(t *testing.T) {
	t.Chdir(t.TempDir())
	c := Next(t)
	for _, name := range []string{"._a.plan", "B.PLAN", "c.plan.txt", "d.Plan.TXT", "e.plan.bak", "notes.txt", "broken.plan.txt"} {
		if err := writeWhole(filepath.Join(c.KeptFolder(), name), nil); err != nil {
			t.Fatal(err)
		}
	}
	var tried []string
	k := Checker[int]{Extension: ".plan", RunKept: func(file string) (*Failure, string, error) {
		tried = append(tried, filepath.Base(file))
		if strings.HasPrefix(filepath.Base(file), "broken") {
			return nil, "", Unreadable(file, os.ErrInvalid)
		}
		return nil, "", nil
	}}
	_, err := k.tryKept(c)
	if want := []string{"B.PLAN", "broken.plan.txt", "c.plan.txt", "d.Plan.TXT"}; err != nil || !slices.Equal(tried, want) {
		t.Errorf("it has tried %q, want %q; the error is %v", tried, want, err)
	}
	if err := writeWhole(filepath.Join(c.KeptFolder(), "broken.plan"), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := k.tryKept(c); err == nil {
		t.Error("an unreadable file with the name of a kept path is no error")
	}
}

func TestCommandKeepsBuildFlags(t *testing.T) {
	t.Setenv("CAULK_BUILD_FLAGS", "-modfile=my old.mod")
	command := Next(t).Command("abc")
	if !strings.Contains(command, " '-modfile=my old.mod' -v -run ") {
		t.Errorf("the command is %s", command)
	}
}

// PowerShell splits each flag of caulk at its dot.
func TestSplitFlagsAreJoined(t *testing.T) {
	if testflag.Flag(testflag.PathFlag) != "" {
		t.Log(testflag.Flag(testflag.PathFlag), testflag.Flag(testflag.KeepFlag), testflag.Effort(0), testflag.Seed(), testflag.Flag(testflag.DetailsFlag), flag.Args())
		return
	}
	const args = "-caulk .path=2.0.a-1234 -caulk .keep -caulk .effort 3 --caulk.seed=7 -caulk .details -- -caulk .other .keep"
	out, err := exec.Command(os.Args[0], strings.Fields("-test.v -test.run=^"+t.Name()+"$ "+args)...).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "2.0.a-1234 true 3 7 true [-caulk .other .keep]") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestCommandOfATestWithApostrophes(t *testing.T) {
	t.Run("doesn't, can’t", func(t *testing.T) {
		words := strings.Split(Next(t).Command("abc"), "'")
		if len(words) != 3 || strings.Contains(words[1], "’") {
			t.Fatalf("the pattern is not one word in single quotes: %q", words)
		}
		if !regexp.MustCompile(path.Base(words[1])).MatchString(path.Base(t.Name())) {
			t.Errorf("%s does not select the test", words[1])
		}
	})
}

func TestCommandWithoutCgo(t *testing.T) {
	t.Setenv(nocgo.Retried, "1")
	if command := Next(t).Command("abc"); runtime.GOOS != "windows" && !strings.HasPrefix(command, "env CGO_ENABLED=0 ") {
		t.Errorf("the command is %s", command)
	}
}
