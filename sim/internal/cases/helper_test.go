package cases

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// only returns options with some kinds of faults, for a number of short executions.
func only(faults sim.Faults, executions int) sim.Options {
	return sim.Options{Duration: time.Second, Recovery: 30 * time.Second, Without: sim.AllFaults &^ faults, Executions: executions}
}

func passes(t *testing.T, o sim.Options, setup func(*sim.World)) sim.Report {
	t.Helper()
	r, err := sim.Explore(t, o, setup)
	if err != nil || r.Property != "" {
		t.Fatalf("%v\n%s", err, r.Text)
	}
	return r
}

// violates requires a violation whose story contains some texts.
func violates(t *testing.T, o sim.Options, property string, setup func(*sim.World), texts ...string) sim.Report {
	t.Helper()
	r, err := sim.Explore(t, o, setup)
	if err != nil || r.Property != property {
		t.Fatalf("want a violation of %q: %v\n%s", property, err, r.Text)
	}
	t.Log(r.Text)
	contains(t, r.Text, texts...)
	return r
}

func refused(t *testing.T, o sim.Options, setup func(*sim.World), texts ...string) {
	t.Helper()
	r, err := sim.Explore(t, o, setup)
	if err == nil {
		t.Fatalf("it is not refused:\n%s", r.Text)
	}
	t.Log(err)
	contains(t, err.Error(), texts...)
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

// alone returns the setup of one node, which must get to the end of its function.
func alone(start func(w *sim.World)) func(*sim.World) {
	return func(w *sim.World) {
		w.Node(func(*sim.Node) { start(w) })
		w.Eventually("it returns", func() error { return nil })
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
