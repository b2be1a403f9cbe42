package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
)

type (
	parcel1 struct{ N int }
	parcel2 struct {
		Priority int
		N        int64
	}
)

// porter passes each message of a client to agent 2, which keeps them.
type porter[M any] struct{ isClosed bool }

func (porter[M]) Fresh(model.ID, []model.ID, int) ([]M, []model.Message[M]) { return nil, nil }
func (c porter[M]) Accepts([]M, model.Message[M]) bool                      { return !c.isClosed }
func (porter[M]) Persist(s []M) []M                                         { return s }

func (porter[M]) Restart(_ model.ID, _ []model.ID, _ int, s []M) ([]M, []model.Message[M]) {
	return s, nil
}

func (porter[M]) Receive(s []M, m model.Message[M]) ([]M, []model.Message[M]) {
	if m.To == 2 {
		return append(s, m.Body), nil
	}
	return s, []model.Message[M]{{To: 2, Body: m.Body}, {To: m.From, Body: m.Body}}
}

// fleet is three nodes, and their Transport.
type fleet struct {
	t     *testing.T
	disks [4]recordInMemory

	mu       sync.Mutex
	nodes    [4]*Node
	refusals []string
}

type recordInMemory struct{ record []byte }

func (r *recordInMemory) Load() ([]byte, error) { return r.record, nil }

func (r *recordInMemory) Save(record []byte) error {
	r.record = record
	return nil
}

func (f *fleet) Send(_ context.Context, to model.ID, packet []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.nodes[to] == nil {
		return ErrStopped
	}
	err := f.nodes[to].Receive(packet)
	if err != nil && !errors.Is(err, ErrStopped) {
		f.refusals = append(f.refusals, err.Error())
	}
	return err
}

func withFleet(t *testing.T, test func(t *testing.T, f *fleet)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{t: t}
		for _, id := range model.IDs(3) {
			defer f.stop(id)
		}
		test(t, f)
	})
}

func (f *fleet) stop(id model.ID) {
	if n := f.nodes[id]; n != nil {
		n.Stop()
		if err := n.Wait(); err != nil {
			f.t.Error(err)
		}
	}
}

// start starts a node, in place of the one that runs.
func (f *fleet) start(id model.ID, version int, agent model.Node) {
	f.t.Helper()
	f.stop(id)
	sys := model.System{Agents: []model.Node{agent, agent, agent}, Network: model.Fifo, Restart: model.IDs(3)}
	n, err := Start(Config{System: sys, Self: id, Version: version, Transport: f, Storage: &f.disks[id]})
	if err != nil {
		f.t.Fatal(err)
	}
	f.mu.Lock()
	f.nodes[id] = n
	f.mu.Unlock()
	<-time.After(time.Minute)
}

func (f *fleet) post(parcels ...any) {
	f.t.Helper()
	for _, p := range parcels {
		if _, err := f.nodes[1].Call(f.t.Context(), p); err != nil {
			f.t.Fatal(err)
		}
		<-time.After(time.Minute)
	}
}

// expect checks the status of a node. Each text must be a part of one report.
func (f *fleet) expect(id model.ID, parcels, dropped int, unchecked ...string) *Status {
	f.t.Helper()
	s, err := f.nodes[id].Status(f.t.Context())
	if err != nil {
		f.t.Fatal(err)
	}
	allDropped := s.Dropped + s.Peers[0].Dropped
	if strings.Count(s.State, "7") != parcels || allDropped != dropped || !slices.EqualFunc(s.Unchecked, unchecked, strings.Contains) {
		f.t.Errorf("the status is %+v, want %d parcels, %d dropped, and the reports %q", s, parcels, dropped, unchecked)
	}
	return s
}

func porter1() model.Node { return model.Of(porter[parcel1]{}) }
func porter2() model.Node { return model.Of(porter[parcel2]{}) }

func TestNodesBeginToUseVersionsAndAreUpgraded(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start(1, 0, porter1())
		f.start(2, 1, porter1())
		f.post(parcel1{7})
		f.start(1, 1, porter1())
		f.start(2, 2, porter2())
		f.post(parcel1{7})
		f.expect(2, 2, 0)
		f.start(1, 2, porter2())
		f.start(2, 1, porter1())
		f.post(parcel2{N: 7})
		if s := f.expect(2, 3, 0); s.Version != 1 || s.Peers[0].Version != 2 || s.Peers[1].Version != 0 {
			t.Errorf("the status has the wrong versions: %+v", s)
		}
		f.post(parcel2{Priority: 1, N: 7}, parcel2{N: 7})
		f.expect(2, 4, 1, "version 1 cannot take it: the field Priority has a value")
	})
}

func TestVersionsThatRefuseEachOther(t *testing.T) {
	for _, c := range []struct {
		sender, receiver int
		want             string
	}{
		{0, 0, "use the same build, or give both builds a Config.Version"},
		{0, 1, "give both builds a Config.Version"},
		{2, 2, "raise the Config.Version (--agent-version) of the newer one to 3"},
		{1, 3, "it is of version 1, and its receiver of version 3"},
	} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start(1, c.sender, porter1())
			f.start(2, c.receiver, porter2())
			f.post(parcel1{7})
			s := f.expect(2, 0, 0)
			f.stop(1)
			f.stop(2)
			if !strings.Contains(strings.Join(f.refusals, "\n"), c.want) || s.Peers[0].Version != c.sender {
				t.Errorf("%+v: the status is %+v, and the refusals are %.500q", c, s, strings.Join(f.refusals, "\n"))
			}
		})
	}
}

func TestThreeVersionsAtOnceAreUnchecked(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		for version := 1; version <= 3; version++ {
			for _, id := range model.IDs(3) {
				f.start(id, version, porter1())
			}
			f.expect(1, 0, 0)
		}
		f.start(1, 2, porter1())
		f.start(3, 4, porter1())
		f.expect(2, 0, 0, "the versions 2, 3, 4 at once")
	})
}

func TestTheQueuesOfAStopAreConverted(t *testing.T) {
	parcels := []any{parcel2{Priority: 1, N: 7}, parcel2{N: 7}, parcel2{N: 7}}
	t.Run("unsent", func(t *testing.T) {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start(1, 2, porter2())
			f.post(parcels...)
			f.start(1, 1, porter1())
			f.start(2, 1, porter1())
			f.expect(1, 0, 1, "the field Priority")
			f.expect(2, 2, 0)
		})
	})
	t.Run("received", func(t *testing.T) {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start(1, 2, porter2())
			f.start(2, 2, model.Of(porter[parcel2]{isClosed: true}))
			f.post(parcels...)
			f.start(2, 1, porter1())
			f.expect(2, 2, 1, "the field Priority")
		})
	})
	t.Run("of a distant version", func(t *testing.T) {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start(1, 2, porter2())
			f.post(parcels...)
			f.start(1, 4, porter2())
			f.expect(1, 0, 3, "only neighbouring versions")
		})
	})
}

// hintedParcel is parcel1 with an optional field.
type hintedParcel struct {
	N    int
	Hint int `caulk:"optional"`
}

func TestAnOptionalFieldIsSkipped(t *testing.T) {
	older, newer := porter1(), model.Of(porter[hintedParcel]{})
	closedOlder, closedNewer := model.Of(porter[parcel1]{isClosed: true}), model.Of(porter[hintedParcel]{isClosed: true})
	const lost = "has lost an optional field"
	hinted := hintedParcel{N: 7, Hint: 1}
	for name, test := range map[string]func(f *fleet){
		"on arrival": func(f *fleet) {
			f.start(2, 1, older)
			f.post(hinted)
			f.start(2, 2, newer)
			f.expect(2, 1, 0)
		},
		"in an inbox, by a rollback": func(f *fleet) {
			f.start(2, 2, closedNewer)
			f.post(hinted)
			f.start(2, 1, older)
			f.expect(2, 1, 0)
		},
		"before an upgrade": func(f *fleet) {
			f.start(2, 1, closedOlder)
			f.post(hinted)
			f.start(2, 1, closedOlder)
			f.expect(2, 0, 0)
			f.start(2, 2, newer)
			f.expect(2, 1, 0, lost)
		},
		"not if it is zero": func(f *fleet) {
			f.start(2, 1, closedOlder)
			f.post(hintedParcel{N: 7})
			f.start(2, 2, newer)
			f.expect(2, 1, 0)
		},
		"between a rollback and an upgrade": func(f *fleet) {
			f.start(2, 2, closedNewer)
			f.post(hinted)
			f.start(2, 1, closedOlder)
			f.start(2, 2, newer)
			f.expect(2, 1, 0, lost)
		},
		"before it is sent": func(f *fleet) {
			f.post(hinted)
			f.start(1, 1, older)
			f.start(2, 2, newer)
			f.expect(1, 0, 0, lost)
			f.expect(2, 1, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.start(1, 2, newer)
				test(f)
			})
		})
	}
}
