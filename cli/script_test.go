package cli_test

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/internal/sys/natstest"
)

var update = flag.Bool("update", false, "rewrite the golden sections of the scripts")

// TestMain makes two programs for the scripts: caulk, and toy, which is what a
// user's own main would be.
func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){
		"caulk": func() { os.Exit(cli.Main(algos.All())) },
		"toy":   func() { os.Exit(cli.Main(toys())) },
	})
}

func TestScripts(t *testing.T) {
	checkout.Require(t)
	environment := goEnvironment(t)
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		UpdateScripts:       *update,
		RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			e.Vars = append(e.Vars, environment...)
			e.Values[testKey{}] = e.T()
			return nil
		},
		Condition: func(name string) (bool, error) {
			if name != "long" {
				return false, fmt.Errorf("there is no condition %q", name)
			}
			return longtest.Enabled(), nil
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"status":  status,
			"refused": refused,
			"mask":    mask,
			"steps":   steps,
			"nats":    nats,
		},
	})
}

// testKey is the key of the test of a script, among its values.
type testKey struct{}

// goEnvironment lets scripts build modules that use this one, which is in
// $CAULK, with what is in the caches.
func goEnvironment(t *testing.T) []string {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	caches, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	if longtest.Enabled() {
		// A new module needs the go.mod of every module in the graph, which a build of caulk does not download.
		if out, err := exec.Command("go", "mod", "graph").CombinedOutput(); err != nil {
			t.Fatalf("go mod graph: %v\n%s", err, out)
		}
	}
	cache, modules, _ := strings.Cut(strings.TrimSpace(string(caches)), "\n")
	return []string{
		"CAULK=" + root, "GOCACHE=" + cache, "GOMODCACHE=" + modules,
		"GOFLAGS=-mod=mod", "GOPROXY=off", "GOTOOLCHAIN=local",
		"GOSUMDB=off",              // no network: nothing is downloaded, and caulk's go.sum has verified the cache
		"GORACE=atexit_sleep_ms=0", // or each program takes a second to end
	}
}

// nats: starts a NATS server on loopback, and sets $PORT to its port.
func nats(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: nats")
	}
	server := natstest.Start(ts.Value(testKey{}).(testing.TB), "")
	ts.Setenv("PORT", strings.TrimPrefix(server.Address, "127.0.0.1:"))
}

// status N COMMAND...: the command ends with exit status N; -1 if a signal
// ends it.
func status(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status N COMMAND...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	if got := run(ts, args[1:]); got != want {
		ts.Fatalf("exit status %d, not %d", got, want)
	}
}

func run(ts *testscript.TestScript, command []string) int {
	err := ts.Exec(command[0], command[1:]...)
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		ts.Check(err)
	}
	if exit == nil {
		return 0
	}
	return exit.ExitCode()
}

// refused LINE COMMAND...: the command ends with exit status 2 and says that
// one line, behind its name, on standard error; it says nothing else, and
// leaves the folder as it was.
func refused(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: refused LINE COMMAND...")
	}
	line, command := args[0], args[1:]
	before := listing(ts)
	got := run(ts, command)
	if want := command[0] + ": " + line + "\n"; ts.ReadFile("stderr") != want {
		ts.Fatalf("it says\n%swhere this belongs:\n%s", ts.ReadFile("stderr"), want)
	}
	if out := ts.ReadFile("stdout"); out != "" {
		ts.Fatalf("unexpected output: %s", out)
	}
	if got != 2 {
		ts.Fatalf("exit status %d, not 2", got)
	}
	if after := listing(ts); after != before {
		ts.Fatalf("files changed, from\n%sto\n%s", before, after)
	}
}

// listing tells every file of the script's folder, with its size and times.
func listing(ts *testscript.TestScript) string {
	var b strings.Builder
	ts.Check(filepath.WalkDir(ts.MkAbs("."), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err == nil && !d.IsDir() {
			fmt.Fprintln(&b, path, info.Size(), info.Mode(), info.ModTime())
		}
		return err
	}))
	return b.String()
}

var varying = regexp.MustCompile(`(?m)^  time .*$|("(?:seconds|states_per_second|workers|peak_memory_bytes|bytes_per_state)": )[^,\n]*`)

var storyInReport = regexp.MustCompile(`(?s)"story": \{.*?\n    \}`)

// mask FROM TO: copies a file without what differs from run to run, and without a story, which has its own tests.
func mask(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: mask FROM TO")
	}
	text := varying.ReplaceAllStringFunc(ts.ReadFile(args[0]), func(s string) string {
		if strings.HasPrefix(s, "  time") {
			return "  time"
		}
		name, _, _ := strings.Cut(s, ":")
		return name + `: "*"`
	})
	text = storyInReport.ReplaceAllString(text, `"story": "*"`)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(text), 0o666))
}
