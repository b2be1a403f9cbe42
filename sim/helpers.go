package sim

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/sim/internal/search"
)

// helperVariable makes a test binary help with the call of Check that has its value as ID. It reads jobs from descriptor 3, and
// writes results to 4.
const helperVariable = "CAULK_SIM_HELPER"

// maxHelpers can be kept busy by one search.
const maxHelpers = 31

// startFolder is where the test binary has started. A test can change the working directory.
var startFolder, _ = os.Getwd()

// serve reports whether this process is a helper. If it is one for this call, it does its work and ends the test.
func (s *session) serve() bool {
	id := os.Getenv(helperVariable)
	if id == s.ID() {
		s.settings().Serve(os.NewFile(3, "jobs"), os.NewFile(4, "results"))
		s.SkipNow()
	}
	return id != ""
}

// startHelpers starts the test again for each other processor. One that cannot start only costs time.
func (s *session) startHelpers() (helpers []search.Helper) {
	for range min(s.processors-1, maxHelpers) {
		if h, err := s.startHelper(); err == nil {
			helpers = append(helpers, h)
		}
	}
	return helpers
}

// helper is another process.
type helper struct {
	cmd           *exec.Cmd
	jobs, results *os.File
}

func (s *session) startHelper() (*helper, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	theirJobs, jobs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer theirJobs.Close()
	results, theirResults, err := os.Pipe()
	if err != nil {
		jobs.Close()
		return nil, err
	}
	defer theirResults.Close()

	// The go command passes its own flags as one word each. They name files that only this process may write.
	args := slices.DeleteFunc(slices.Clone(os.Args[1:]), func(arg string) bool { return strings.HasPrefix(arg, "-test.") && strings.Contains(arg, "=") })
	selection := []string{"-test.run=" + s.Pattern(), "-test.skip=" + testcall.Skipped()}
	cmd := exec.Command(program, append(selection, args...)...)
	cmd.Dir = startFolder
	cmd.Env = append(os.Environ(), helperVariable+"="+s.ID(), outcome.SummaryVariable+"=")
	cmd.ExtraFiles = []*os.File{theirJobs, theirResults}
	if err := cmd.Start(); err != nil {
		jobs.Close()
		results.Close()
		return nil, err
	}
	return &helper{cmd, jobs, results}, nil
}

func (h *helper) Read(p []byte) (int, error)  { return h.results.Read(p) }
func (h *helper) Write(p []byte) (int, error) { return h.jobs.Write(p) }

// Close gives the process some time for the cleanups of its test.
func (h *helper) Close() error {
	h.jobs.Close()
	h.results.Close()
	timer := time.AfterFunc(3*time.Second, func() { h.cmd.Process.Kill() })
	defer timer.Stop()
	return h.cmd.Wait()
}
