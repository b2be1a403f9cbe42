package explorer_test

import (
	"context"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// guarded returns a twin whose client asks once. Its server must not answer before it has passed a
// check. It answers after some requests, and some checks in a row. Other agents make the system too
// large for anything but a proof on a set.
func guarded(requests, checks int) explorer.Twin {
	type message = model.Message[any]
	type server struct {
		Requests, Checks int
		HasAnswered      bool
	}
	client := scripted[bool, any]{fresh: func(model.ID, int) (bool, []message) { return false, send[any](2, putMessage{}) }}
	guard := scripted[server, any]{
		receive: func(s server, _ message) (server, []message) {
			s.Requests = min(s.Requests+1, requests)
			return s, nil
		},
		actions: slices.Concat(
			action("pass", func(s server) (server, []message, bool) {
				return server{Requests: s.Requests, Checks: s.Checks + 1}, nil, s.Checks < checks
			}),
			action("fail", func(s server) (server, []message, bool) {
				return server{Requests: s.Requests, Checks: checks + 1}, nil, s.Checks < checks
			}),
			action("answer", func(s server) (server, []message, bool) {
				return server{requests, checks, true}, send[any](1, okMessage{}), s == server{requests, checks, false}
			})),
	}
	ballast := slices.Repeat([]model.Node{model.Of(scripted[int, any]{actions: countTo[any](3)})}, 10)
	sys := systemOf(append([]model.Node{model.Of(client), model.Of(guard)}, ballast...)...)
	sys.Properties = []model.Property{model.EachAgent("checked", func(_ model.ID, s server) error { return errorIf(s.HasAnswered && s.Checks == 0) })}
	return explorer.Twin{System: sys}
}

func TestAFixIsCreditedOnlyWithWhatItDoesInItsOwnSystem(t *testing.T) {
	for name, c := range map[string]struct {
		fixed explorer.Twin
		want  []explorer.CaveatKind
	}{
		"it answers only a duplicate": {guarded(2, 1), []explorer.CaveatKind{explorer.CaveatLostActivity}},
		"it answers on a rare path":   {guarded(1, 40), nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := exploreTwinsWith(t, guarded(1, 0), c.fixed, 8*littleWork)
			if r.Proof == nil || len(r.Fixed.Effort.OnSet) == 0 {
				t.Fatalf("the fix is not proved on a set: %+v", r.Fixed.Effort)
			}
			wantCaveats(t, r.Fixed, c.want...)
		})
	}
}

// The broken twin starts again for each search of the comparison. An interrupt comes at each in turn.
func TestAnUnfinishedComparisonShowsNoFix(t *testing.T) {
	for limit := 1; ; limit += 2 { // each search calls Fresh twice
		ctx, cancel := context.WithCancel(t.Context())
		hasFixBegun, starts := false, 0
		twin := func(mode int, onStart func()) explorer.Twin {
			sys := backedUp(mode)
			sys.Agents = append(sys.Agents, model.Of(scripted[int, any]{fresh: func(model.ID, int) (int, []model.Message[any]) {
				onStart()
				return 0, nil
			}}))
			return explorer.Twin{System: sys}
		}
		broken := twin(atOnce, func() {
			if hasFixBegun {
				starts++
			}
			if starts == limit {
				cancel()
			}
		})
		r, err := explorer.ExploreTwinsWithWork(ctx, broken, twin(afterBackup, func() { hasFixBegun = true }), 4*littleWork)
		cancel()
		if err != nil || r.Proof == nil {
			t.Fatalf("there is no proof; the error is %v", err)
		}
		if starts < limit {
			if limit < 5 || r.Proof.Caveats != nil {
				t.Errorf("the whole comparison has %d starts, and the caveats %q", starts, r.Proof.Caveats)
			}
			return
		}
		wantCaveats(t, r.Fixed, explorer.CaveatUncompared)
		if len(r.Proof.Caveats) != 1 {
			t.Errorf("after an interrupt at start %d, the proof has the caveats %q", limit, r.Proof.Caveats)
		}
	}
}
