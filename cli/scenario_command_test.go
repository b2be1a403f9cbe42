package cli_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// TestCommandsInAScenario checks that the faults and the options of a case are defaults, and that its report can be drawn again.
func TestCommandsInAScenario(t *testing.T) {
	const name = "./m.TestMark/wipe"
	a, err := model.FindAlgorithm(algos.All(), "mark2")
	if err != nil {
		t.Fatal(err)
	}
	sys, err := a.System(model.Config{})
	sys.Wipe = []model.ID{3}
	test := servicetest.Test{
		Name:     "TestMark/wipe",
		Scenario: &servicetest.Scenario{Setting: trace.SettingOf(&sys), Flags: []string{"--depth", "3"}, CheckPurity: func(context.Context) error { return nil }},
		Open: func(name string, _ time.Duration) (model.Algorithm, func(), error) {
			named := *a
			named.Name = name
			return named, func() {}, err
		},
	}
	report, dot := filepath.Join(t.TempDir(), "report.json"), filepath.Join(t.TempDir(), "path.dot")
	cli.ConnectTest()
	for _, c := range []struct {
		words  []string
		status int
	}{
		{[]string{"explore", "--algo", name}, 0}, // the violation needs four moves
		{[]string{"explore", "--algo", name, "--effort", "1"}, 1},
		{[]string{"explore", "--algo", name, "--depth", "4", "--json", report}, 1},
		{[]string{"replay", report, "--dot", dot}, 1},
	} {
		line, _ := json.Marshal(append(append([]string{name, "caulk"}, c.words...), "--quiet"))
		t.Setenv(servicetest.CommandVariable, string(line))
		if status := servicetest.Command(test); status != c.status {
			t.Errorf("%s: the status is %d, want %d", c.words, status, c.status)
		}
	}
	drawn, readErr := os.ReadFile(dot)
	if err := errors.Join(err, readErr); err != nil || !strings.Contains(string(drawn), "s4") {
		t.Errorf("the diagram lacks the last state: %v\n%s", err, drawn)
	}
}
