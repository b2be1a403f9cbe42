package shop

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli"
)

func run(t *testing.T, command string, status int, says string) {
	t.Helper()
	var out, log strings.Builder
	got := cli.Run(t.Context(), Algorithms(), strings.Fields("shop "+command), cli.Streams{Out: &out, Err: &log})
	if got != status || !strings.Contains(out.String(), says) || strings.Contains(log.String(), "warning") {
		t.Errorf("%s exits with %d, want %d and %q:\n%s%s", command, got, status, says, &out, &log)
	}
}

func TestPathAsPlainGo(t *testing.T) {
	run(t, "replay undo.json", 1, "still fails as plain Go at move 3 of 3")
}

func TestCheckpointsKeepTheirCaveats(t *testing.T) {
	run(t, "explore --resume vault.checkpoint --strict", 1, "(idle-property)")
	run(t, "explore --resume vault.checkpoint --strict --accept idle-property", 0, "243 states")
	run(t, "explore --resume restless.checkpoint --strict --accept unmet-stop", 0, "(unmet-stop)")
}
