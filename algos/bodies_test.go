package algos_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The Bodies of every algorithm include all kinds of messages that a search finds, so
// coverage can list those that are never sent.
func TestBodies(t *testing.T) {
	longtest.RequireOrRace(t)
	for _, a := range algos.All() {
		t.Run(a.Name, func(t *testing.T) {
			sys, err := a.System(model.Config{})
			if err != nil {
				t.Fatal(err)
			}
			var kinds []string
			for _, body := range sys.Bodies {
				kinds = append(kinds, model.MessageKind(body))
			}
			r, err := explorer.Explore(context.Background(), sys, explorer.Options{Cover: true, KeepGoing: true, MaxStates: longtest.Scale[int64](20, 5000)})
			if err != nil {
				t.Fatal(err)
			}
			if r.Coverage.NeverSent == nil {
				t.Fatal("the system has no Bodies")
			}
			t.Logf("never sent: %v", *r.Coverage.NeverSent)
			for _, met := range r.Coverage.Met {
				if met.Message == connection.Notice.Kind() { // nobody sends it
					continue
				}
				if kind, _, _ := strings.Cut(met.Message, " "); !slices.Contains(kinds, kind) {
					t.Errorf("%s is sent, and not among the Bodies: %v", kind, kinds)
				}
			}
		})
	}
}
