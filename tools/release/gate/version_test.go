package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// version is a release, or this checkout. The gate uses it only from outside, as users do, so the
// same code works for all versions.
type version struct {
	source string                 // the folder of the repository
	build  func() (string, error) // builds its command line once, and returns the file
	work   string                 // a folder that lasts as long as the version
}

func newVersion(t *testing.T, source string) version {
	source = absolute(t, source)
	work := t.TempDir()
	file := filepath.Join(work, "caulk.exe")
	return version{source: source, work: work, build: sync.OnceValues(func() (string, error) {
		out, err := exec.Command("go", "-C", source, "build", "-o", file, "./cmd/caulk").CombinedOutput()
		if err != nil {
			return "", fmt.Errorf("building the command: %w\n%s", err, out)
		}
		return file, nil
	})}
}

// subject is a version at work in a temporary folder.
type subject struct {
	version
	t   *testing.T
	dir string
}

// in returns the version in a copy of a folder, or in an empty one.
func (v version) in(t *testing.T, original string) subject {
	s := subject{v, t, t.TempDir()}
	if original != "" {
		check(t, os.CopyFS(s.dir, os.DirFS(original)))
	}
	return s
}

// workspace returns the version in its copy of a module in testdata, which imports some of its modules.
// All tests share the copy, because the go command would compile the module again in another folder.
func (s subject) workspace(name string, modules ...string) subject {
	s.dir = filepath.Join(s.work, name)
	if exists(s.dir) {
		return s
	}
	check(s.t, os.CopyFS(s.dir, os.DirFS(filepath.Join("testdata", name))))
	args := []string{"work", "init", "."}
	for _, dir := range modules {
		args = append(args, filepath.Join(s.source, dir))
	}
	s.goCommand(args...)
	return s
}

// lend copies the subject's files into a folder of a workspace, until the test ends.
func (s subject) lend(dir string) {
	check(s.t, os.CopyFS(dir, os.DirFS(s.dir)))
	entries, err := os.ReadDir(s.dir)
	check(s.t, err)
	s.t.Cleanup(func() {
		for _, e := range entries {
			check(s.t, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	})
}

// program returns the file of the command line.
func (s subject) program() string {
	s.t.Helper()
	file, err := s.build()
	check(s.t, err)
	return file
}

// result is the result of a command.
type result struct {
	status         int
	stdout, stderr string
}

const (
	statusViolated = 1
	statusBadUsage = 2
)

// refused begins the answer of a version that cannot do what it is asked.
const refused = "refused: "

func (r result) refusal() string {
	all := append([]string{""}, lines(r.stdout+r.stderr)...)
	return fmt.Sprintf("%sexit %d: %s", refused, r.status, all[len(all)-1])
}

// command returns a command that is killed when the test ends.
func (s subject) command(program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), program, args...)
	cmd.Args[0] = strings.TrimSuffix(filepath.Base(program), ".exe") // generated tests contain it
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), "GOWORK=")
	return cmd
}

func (s subject) run(program string, args ...string) result {
	var stdout, stderr strings.Builder
	cmd := s.command(program, args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); !errors.As(err, new(*exec.ExitError)) {
		check(s.t, err)
	}
	return result{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// caulk runs the command line with some words, and further arguments that can contain spaces.
func (s subject) caulk(words string, args ...string) result {
	return s.run(s.program(), append(strings.Fields(words), args...)...)
}

// mustCaulk is caulk for commands that every version accepts.
func (s subject) mustCaulk(words string, args ...string) result {
	s.t.Helper()
	r := s.caulk(words, args...)
	if r.status == statusBadUsage {
		s.t.Fatalf("caulk %s %q is %s", words, args, r.refusal())
	}
	return r
}

// goCommand runs the go command, which must succeed.
func (s subject) goCommand(args ...string) string {
	s.t.Helper()
	r := s.run("go", args...)
	if r.status != 0 {
		s.t.Fatalf("go %s:\n%s%s", strings.Join(args, " "), r.stdout, r.stderr)
	}
	return r.stdout
}

func decode[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in %.200q", err, text)
	}
	return value
}
