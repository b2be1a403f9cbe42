package source

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
)

func TestCommandsKeepBuildFlags(t *testing.T) {
	if buildTags() != "" {
		t.Skip("the table has no build tags")
	}
	for _, c := range []struct{ env, args, want, wantEnv string }{
		{"", "-v|-run|race|.", "", ""},
		{"", "-modfile|old.mod|.|--race|-count=1", "-modfile=old.mod|-race", "-modfile=old.mod -race"},
		{"", "-mod=mod|.|-args|-race", "", ""}, // caulk has no vendor folder
		{"", "-ldflags|-X a.b=c|--|-race", "-ldflags=-X a.b=c", `"-ldflags=-X a.b=c"`},
		{"", `-ldflags=-X "a.b=c d"`, `-ldflags=-X "a.b=c d"`, `'-ldflags=-X "a.b=c d"'`},
		{`"-modfile=a b.mod"`, ".", "-modfile=a b.mod", `"-modfile=a b.mod"`},
		{"-mod=mod -modfile=old.mod", ".", "-modfile=old.mod", "-modfile=old.mod"},
	} {
		name, value, _ := strings.Cut(FlagsSetting(strings.Split(c.args, "|")), "=")
		t.Setenv(name, value)
		t.Setenv("GOFLAGS", c.env)
		got := strings.Join(BuildArgs()[1:], "|")
		if got != c.want || GoFlags() != c.wantEnv {
			t.Errorf("%+v: got %q and %q", c, got, GoFlags())
		}
	}
}

// A shell with the name go stands in for the go command, which would take seconds.
func TestFlagsOfPlainGoTest(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc")
	}
	if os.Getenv("CAULK_TEST_CHILD") != "" {
		t.Log(givenFlags())
		return
	}
	const script = `"$0" -test.v -test.run=TestFlagsOfPlainGoTest; exit`
	cmd := exec.Command("bash", "-c", script, os.Args[0], "-modfile", "old.mod")
	if cmd.Err != nil {
		t.Skip(cmd.Err)
	}
	cmd.Args[0] = "go"
	cmd.Env = []string{"CAULK_TEST_CHILD=1"}
	output, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(output), "[-modfile=old.mod]") {
		t.Errorf("%v\n%s", err, output)
	}
}
