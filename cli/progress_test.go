package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/model"
)

// slowCounter counts for ever, and needs a tenth of a second for each step.
type slowCounter struct{}

func (slowCounter) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }

func (slowCounter) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (slowCounter) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "count", Do: func(n int) (int, []model.Message[int], bool) {
		<-time.After(time.Second / 10)
		return n + 1, nil, true
	}}}
}

// stderrOfSlowEffort explores slowCounter on a simulated clock. It returns what the command has
// written to its own stream of errors, and what the engine has written to that of the process.
func stderrOfSlowEffort(t *testing.T, flags string) string {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	original := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = original }()

	slow := model.Algorithm{Name: "slow", Agents: 1, Make: func(model.Config) model.System {
		return model.System{
			Agents:     []model.Node{model.Of(slowCounter{})},
			Properties: []model.Property{model.EachAgent("fine", func(model.ID, int) error { return nil })},
		}
	}}
	var ofCommand string
	synctest.Test(t, func(t *testing.T) {
		_, errs, status := runLine(t, []model.Algorithm{slow}, "caulk explore slow --effort 1 --max-time 20s "+flags)
		if status != command.StatusEnded {
			t.Errorf("the exit status is %d: %s", status, errs)
		}
		ofCommand = errs
	})
	ofProcess, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return ofCommand + string(ofProcess)
}

func TestQuietHidesThePaceOfASlowEffort(t *testing.T) {
	if said := stderrOfSlowEffort(t, ""); strings.Count(said, "at this pace") != 1 {
		t.Errorf("without --quiet, standard error has %q", said)
	}
	if said := stderrOfSlowEffort(t, "--quiet"); said != "" {
		t.Errorf("with --quiet, standard error has %q", said)
	}
}
