package scenario

import (
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/sys/sweeps"
)

// withDetails sets -caulk.details for a test, which must not be parallel.
func withDetails(t *testing.T) {
	before := testflag.Flag(testflag.DetailsFlag)
	if err := flag.Set(testflag.DetailsFlag, "true"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = flag.Set(testflag.DetailsFlag, before) })
}

// TestFailingBesideAProof has one case, and does what its environment lists.
func TestFailingBesideAProof(t *testing.T) {
	events := os.Getenv(failing)
	if events == "" {
		t.Skip("run by TestTheRemarkOnImpossiblePairs")
	}
	impossible := watchImpossiblePairs(t)
	t.Run("case", func(ofCase *testing.T) {
		defer impossible.noteResult(ofCase)
		ctx := impossible.listen(ofCase.Context())
		if strings.Contains(events, "proof") {
			sweeps.Announce(ctx)
		}
		if strings.Contains(events, "handler") {
			t.Error("an entry is out of order")
		}
		if strings.Contains(events, "violation") {
			ofCase.Error("violated")
		}
	})
}

func TestTheRemarkOnImpossiblePairs(t *testing.T) {
	for _, c := range []struct {
		events, flag string
		want         bool
	}{
		{"proof", "-test.v", false},
		{"proof", "-caulk.details", true},
		{"proof, handler", "-test.v", true},
		{"proof, violation", "-test.v", false},
		{"handler", "-test.v", false},
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestFailingBesideAProof$", c.flag)
		cmd.Env = append(os.Environ(), failing+"="+c.events)
		out, _ := cmd.CombinedOutput() // some of these tests fail
		if strings.Contains(string(out), sweeps.Warning) != c.want {
			t.Errorf("%s, with %s: want the remark: %t; the output is\n%s", c.events, c.flag, c.want, out)
		}
	}
}
