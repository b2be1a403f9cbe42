package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// collector asks agent 2 for a number of receipts, and after a break for those that it still lacks.
type collector struct{ padding string }

type collection struct{ Wanted, Got int }

func (collector) Fresh(model.ID, []model.ID, int) (collection, []routedMessage) {
	return collection{}, nil
}

func (c collector) Receive(s collection, m routedMessage) (collection, []routedMessage) {
	if m.From == 2 {
		s.Got++
		return s, nil
	}
	s.Wanted = m.Body.Copies
	return c.Disconnected(s, model.Break{})
}

func (c collector) Disconnected(s collection, _ model.Break) (collection, []routedMessage) {
	return s, slices.Repeat([]routedMessage{{To: 2, Body: routed{Route: []model.ID{1}, Text: c.padding}}}, s.Wanted-s.Got)
}

// dawdler is a toldPostman that takes a millisecond for each message.
type dawdler struct{ toldPostman }

func (d dawdler) Receive(notes string, m routedMessage) (string, []routedMessage) {
	<-time.After(time.Millisecond)
	return d.toldPostman.Receive(notes, m)
}

func (d *depot) collect(count int) {
	d.post(1, routed{Copies: count})
	d.wait(time.Second)
	s, err := As[collection, routed](d.nodes[1].Load()).State(d.t.Context())
	if err != nil || s.Got != count {
		d.t.Errorf("the state is %+v: %v", s, err)
	}
}

func TestABacklogDrains(t *testing.T) {
	longtest.RequireOrRace(t)
	for count, size := range map[int]int{9000: 0, 20: 1 << 20} {
		inDepot(t, fmt.Sprint(count, " messages"), func(d *depot, sys *model.System) {
			sys.Agents[0], sys.Restart = model.Of(collector{strings.Repeat("x", size)}), nil
			d.start(1, 2)
			d.collect(count)
		})
	}
	inDepot(t, "for a player", func(d *depot, sys *model.System) {
		sys.Agents, sys.Restart = []model.Node{model.Of(collector{}), model.Named("shop", model.Of(postman{}))}, nil
		d.config.Outside = map[string]Player{"shop": Play(1, func(context.Context, routedMessage) ([]routed, error) {
			<-time.After(time.Microsecond)
			return []routed{{}}, nil
		})}
		d.start(1)
		d.collect(5000)
	})
}

func TestASlowAgentGetsAllThatHasComeBeforeAGap(t *testing.T) {
	for name, bursts := range map[string][]int{"at the sender": {5000}, "at the receiver": {3000, 3000}} {
		inDepot(t, name, func(d *depot, sys *model.System) {
			sys.Agents[1], sys.Lossy = model.Of(dawdler{}), true
			d.start(1, 2)
			for _, count := range bursts {
				d.post(1, routed{Route: []model.ID{2}, Text: "a", Copies: count})
			}
			d.wait(time.Minute)
			notes, err := As[string, routed](d.nodes[2].Load()).State(d.t.Context())
			if err != nil || len(notes) <= 4096 || strings.TrimLeft(notes, "a") != "1" {
				d.t.Errorf("agent 2 has %d notes, which end with %q: %v", len(notes), strings.TrimLeft(notes, "a"), err)
			}
		})
	}
}
