// Package services has tests of services, and readers of their output, that pass with v0.1.7.
package services

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type none = struct{}

// billing has a worker that charges each order of a queue. It gives up on the order "poison".
func billing(hasKey bool, orders ...string) service.Test[none] {
	queue, bank := service.NewQueue("orders", orders...), service.NewExternal[string]("bank")
	work := func(ctx context.Context, _ none) error {
		m, err := queue.Receive(ctx)
		if err != nil || m.Body == "poison" {
			return err
		}
		key := ""
		if hasKey {
			key = m.Body
		}
		if _, err := bank.Request(ctx, "Charge", key, m.Body); err != nil {
			return err
		}
		return queue.Delete(ctx, m.Number)
	}
	once := model.Always("charged once", func(v model.View) error {
		if len(bank.In(v).Done) > len(orders) {
			return errors.New("too many charges")
		}
		return nil
	})
	return service.Test[none]{
		New:        func(testing.TB) none { return none{} },
		Fakes:      []service.AnyFake{queue, bank},
		Jobs:       []service.Job[none]{{Name: "worker", Do: work}},
		Properties: []model.Property{once},
	}
}

// The rule for workers has changed. This relies on the same results for ordinary ones.
func TestResultsOfWorkers(t *testing.T) {
	r, _ := service.Explore(t, billing(true, "a", "b"))
	if r.Verdict != explorer.Holds || r.States != 3644 {
		t.Errorf("%s in %d states", r.Verdict, r.States)
	}
	for property, test := range map[string]service.Test[none]{
		"charged once":             billing(false, "a"),
		"every message is handled": billing(true, "a", "poison"),
	} {
		r, _ := service.Explore(t, test)
		if r.Violation == nil || r.Violation.Property != property {
			t.Errorf("%s, want a violation of %q", r.Verdict, property)
		}
	}
}

// The author of a fake relies on the contract of Caveat: the notes repeat the text.
func TestNotesRepeatACaveat(t *testing.T) {
	const caveat = "sends each mail at once; a real server can delay one"
	test := billing(true, "a")
	test.Fakes = append(test.Fakes, service.NewFake("mail", 0).Caveat(caveat))
	r, _ := service.Explore(t, test)
	if !strings.Contains(strings.Join(r.Notes, "\n"), "mail: "+caveat) {
		t.Errorf("the notes are %q", r.Notes)
	}
}

// TestBilling is the test whose output the dashboard reads. Nothing calls its fake mail.
func TestBilling(t *testing.T) {
	test := billing(true, "a")
	test.Fakes = append(test.Fakes, service.NewExternal[string]("mail"))
	service.Check(t, test)
}

// outcomeOfBilling runs that test with -v and -artifacts, and returns the field verdict of its outcome.json.
func outcomeOfBilling(t *testing.T) []string {
	folder := t.TempDir()
	out, err := exec.Command(os.Args[0], "-test.run=^TestBilling$", "-test.v", "-test.artifacts", "-test.outputdir="+folder).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	var outcome struct{ Verdict []string }
	err = filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.Name() != "outcome.json" {
			return err
		}
		text, err := os.ReadFile(path)
		return errors.Join(err, json.Unmarshal(text, &outcome))
	})
	if err != nil || len(outcome.Verdict) == 0 {
		t.Fatalf("there is no verdict (error: %v)", err)
	}
	return outcome.Verdict
}

// A dashboard relies on the first word of the verdict, and on the label of warnings.
func TestDashboardOfVerdicts(t *testing.T) {
	lines := outcomeOfBilling(t)
	if !strings.HasPrefix(lines[0], "holds") || !strings.Contains(strings.Join(lines, "\n"), "\nwarning: ") {
		t.Errorf("the verdict is %q", lines)
	}
}

// A job of CI fails if a fake is unused. No field says so, and so it looks for the label.
func TestGateForUnusedFakes(t *testing.T) {
	if text := strings.Join(outcomeOfBilling(t), "\n"); !strings.Contains(text, "never called: mail") {
		t.Errorf("the gate lets an unused fake pass:\n%s", text)
	}
}
