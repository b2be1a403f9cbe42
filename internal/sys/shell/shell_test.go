package shell

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/longtest"
)

// spellings are arguments, and how Line writes them. TestRealShells shows that the spellings are right.
var spellings = [][2]string{
	{"--wipe", "--wipe"}, {"1,3", "1,3"}, {"--a.b=c", "--a.b=c"}, {"./...", "./..."}, {"a@v1.2", "a@v1.2"}, {"-race", "-race"},
	{"-modfile=old.mod", "'-modfile=old.mod'"}, {"-tags=a,b", "'-tags=a,b'"},
	{"@a", "'@a'"}, {"=a", "'=a'"}, {",a", "',a'"}, {"a,", "'a,'"}, {"a,,b", "'a,,b'"}, {"a,@b", "'a,@b'"}, {"a,--", "'a,--'"},
	{"", "''"}, {`1={"a": $b}`, `'1={"a": $b}'`}, {`^a\.b$`, `'^a\.b$'`}, {"“a”", "'“a”'"},
	{"p.Test/doesn't", `"p.Test/doesn't"`}, {"'a’ b", `"'a’ b"`},
	{`1={"a": "it's"}`, `1='{"a": "it'"'"'s"}'`}, {"a''$b’!", `a"''"'$b'"’"'!'`},
}

func TestSpellings(t *testing.T) {
	for _, s := range spellings {
		if got := Line(s[0]); got != s[1] {
			t.Errorf("%s is written as %s, want %s", s[0], got, s[1])
		}
	}
	for path, want := range map[string]string{"caulk": "caulk", "./my caulk": "./'my caulk'", "C:/Program Files/caulk": "C:/'Program Files/caulk'"} {
		if got := Program(path); got != want {
			t.Errorf("the program %s is written as %s, want %s", path, got, want)
		}
	}
}

func TestRealShells(t *testing.T) {
	longtest.Require(t)
	if runtime.GOOS == "windows" {
		t.Skip("the program is a script for sh")
	}
	program := filepath.Join(t.TempDir(), "it's a program")
	if err := os.WriteFile(program, []byte("#!/bin/sh\nprintf '%s\\n' \"$VALUE\" \"$@\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	var args []string
	for _, s := range spellings {
		args = append(args, s[0])
	}
	line := Program(program) + " " + Line(args...)
	const value = `-tags=a,b '-ldflags=-X "a.b=$c"' ’`
	for _, shell := range []string{"sh", "bash", "zsh", "pwsh"} {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil {
				t.Skip(err)
			}
			expect := func(line, value string) {
				t.Helper()
				cmd := exec.Command(shell, "-c", line)
				cmd.Env = append(os.Environ(), "VALUE=", "POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off")
				out, err := cmd.CombinedOutput()
				got := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
				if diff := cmp.Diff(append([]string{value}, args...), got); diff != "" || err != nil {
					t.Errorf("%s: %v (-want +got):\n%s", line, err, diff)
				}
			}
			expect(line, "")
			expect(WithVariable("VALUE", value, line), value)
			expect(WithVariable("VALUE", "-a=b.c,d", line), "-a=b.c,d")
			if shell == "pwsh" {
				expect(assignInPowerShell("VALUE", value)+"; "+line, value)
			}
		})
	}
}
