package validate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// till adds the coins that it receives to a total on its disk, and passes on one less.
type till struct{}

type drawer struct {
	Next  model.ID
	Total int
	Ticks int // not on disk
}

type coin int

func (till) Fresh(self model.ID, population []model.ID, _ int) (drawer, []model.Message[coin]) {
	return drawer{Next: self%model.ID(len(population)) + 1}, nil
}

func (till) Start(d drawer, value string) (drawer, []model.Message[coin]) {
	return d, []model.Message[coin]{{To: d.Next, Body: coin(len(value))}}
}

func (till) Receive(d drawer, m model.Message[coin]) (drawer, []model.Message[coin]) {
	d.Total += int(m.Body)
	switch {
	case m.From > 3: // a client
		return d, []model.Message[coin]{{To: m.From, Body: coin(d.Total)}}
	case m.Body > 1:
		return d, []model.Message[coin]{{To: d.Next, Body: m.Body - 1}}
	}
	return d, nil
}

func (till) Actions() []model.Action[drawer, coin] {
	return []model.Action[drawer, coin]{{Name: "tick", Kind: model.Timer, Do: func(d drawer) (drawer, []model.Message[coin], bool) {
		if d.Ticks == 2 {
			return d, nil, false
		}
		d.Ticks++
		return d, []model.Message[coin]{{To: d.Next, Body: 1}}, true
	}}}
}

func (till) Persist(d drawer) drawer { return drawer{Next: d.Next, Total: d.Total} }
func (till) Restart(_ model.ID, _ []model.ID, _ int, d drawer) (drawer, []model.Message[coin]) {
	return d, nil
}
func (till) Label(d drawer) string { return fmt.Sprint(d.Total) }

func tills(network model.Network, properties ...model.Property) *model.System {
	agent := model.Of(till{})
	all := []model.ID{1, 2, 3}
	return &model.System{
		Name: "till", Agents: []model.Node{agent, agent, agent}, Network: network,
		Starts: map[model.ID]string{1: "xxx"}, Wipe: all, Restart: all, Properties: properties,
	}
}

// tickLength is in all heads. A step takes a microsecond.
const tickLength = 100 * time.Microsecond

// run simulates nodes and writes their traces.
type run struct {
	t       *testing.T
	sys     *model.System
	machine *machine.Machine
	clock   int64
	nodes   []*node // by ID, from 1
	wire    []tracelog.Received
	to      []model.ID // of the messages on the wire
}

type node struct {
	tracelog.Point
	state []byte
	disk  []byte // the state after the last durable step
	saved int    // that step's seq
	files [][]tracelog.Line
}

func newRun(t *testing.T, sys *model.System) *run {
	t.Helper()
	if err := sys.Check(); err != nil {
		t.Fatal(err)
	}
	m, err := machine.New(sys)
	if err != nil {
		t.Fatal(err)
	}
	r := &run{t: t, sys: sys, machine: m}
	for _, id := range sys.Population() {
		a := &node{Point: tracelog.Point{Agent: id}}
		r.nodes = append(r.nodes, a)
		r.head(a, nil)
		s := tracelog.Step{Move: tracelog.Begin}
		if value, starts := sys.Starts[id]; starts {
			s.Value = &value
		}
		r.step(a, s, nil)
		r.commit(id)
	}
	return r
}

func (r *run) head(a *node, kept []byte) {
	h := tracelog.Head{Schema: tracelog.Schema, Setting: trace.SettingOf(r.sys), Point: a.Point,
		States: r.machine.StateTypes[a.Agent-1], Messages: r.machine.Messages, Kept: kept, Tick: tickLength}
	if a.Seq > 0 {
		h.State = a.state
	}
	a.files = append(a.files, []tracelog.Line{{Head: &h}})
}

func (a *node) line(l tracelog.Line) {
	last := len(a.files) - 1
	a.files[last] = append(a.files[last], l)
}

// step executes a step; it returns false if the model does not allow it.
func (r *run) step(a *node, s tracelog.Step, before []byte) bool {
	a.Seq++
	r.clock++
	s.Point, s.At = a.Point, r.clock
	if a.Seq > 1 {
		s.Before = r.machine.Digest(a.Agent, before)
	}
	o, err := r.machine.Execute(&s, before)
	if err != nil {
		a.Seq--
		return false
	}
	a.state, s.After, s.Sent = o.After, r.machine.Digest(a.Agent, o.After), o.Sent
	a.line(tracelog.Line{Step: &s})
	return true
}

// commit makes all steps of an agent durable and sends their messages.
func (r *run) commit(id model.ID) {
	a := r.nodes[id-1]
	r.clock++
	for _, l := range a.files[len(a.files)-1] {
		if l.Step == nil || l.Step.Seq <= a.saved {
			continue
		}
		for i, m := range l.Step.Sent {
			if r.sys.Has(m.To) == nil {
				r.wire = append(r.wire, tracelog.Received{From: id, Ref: &tracelog.Ref{Point: l.Step.Point, Index: i}, Body: m.Body})
				r.to = append(r.to, m.To)
			}
		}
	}
	a.saved, a.disk = a.Seq, a.state
	a.line(tracelog.Line{Commit: &tracelog.Commit{Point: a.Point, At: r.clock}})
}

// deliver delivers a message on the wire. On a set it stays there.
func (r *run) deliver(at int) {
	m, id := r.wire[at], r.to[at]
	r.step(r.nodes[id-1], tracelog.Step{Move: tracelog.Deliver, Message: &m}, r.nodes[id-1].state)
	if r.sys.Network != model.Set {
		r.wire, r.to = slices.Delete(r.wire, at, at+1), slices.Delete(r.to, at, at+1)
	}
}

func (r *run) client(id model.ID) {
	body, err := r.machine.Codecs.Body.Append(nil, coin(2))
	if err != nil {
		r.t.Fatal(err)
	}
	r.step(r.nodes[id-1], tracelog.Step{Move: tracelog.Deliver, Message: &tracelog.Received{From: 9, Body: body}}, r.nodes[id-1].state)
}

func (r *run) tick(id model.ID) {
	r.step(r.nodes[id-1], tracelog.Step{Move: tracelog.Act, Action: "tick"}, r.nodes[id-1].state)
}

// reincarnate wipes or restarts an agent.
func (r *run) reincarnate(id model.ID, move string) {
	a := r.nodes[id-1]
	var kept []byte
	s := tracelog.Step{Move: move}
	if move == tracelog.Restart {
		var err error
		if kept, err = r.machine.Kept(id, a.disk); err != nil {
			r.t.Fatal(err)
		}
		s.Kept = r.machine.Digest(id, kept)
		s.Durable = &tracelog.Point{Agent: id, Incarnation: a.Incarnation, Seq: a.saved}
	}
	a.Incarnation, a.Seq, a.saved = a.Incarnation+1, 0, 0
	r.head(a, kept)
	r.step(a, s, kept)
	r.commit(id)
}

// rotate begins a new file of the same incarnation.
func (r *run) rotate(id model.ID) { r.head(r.nodes[id-1], nil) }

// ready returns the index of a random message that the network can deliver.
func (r *run) ready(rng *rand.Rand) int {
	at := rng.IntN(len(r.wire))
	if r.sys.Network != model.Fifo {
		return at
	}
	for i := range at {
		if r.wire[i].From == r.wire[at].From && r.to[i] == r.to[at] {
			return i
		}
	}
	return at
}

func (r *run) randomMoves(rng *rand.Rand, n int) {
	for range n {
		id := model.ID(1 + rng.IntN(3))
		switch n := rng.IntN(12); {
		case n < 5 && len(r.wire) > 0:
			r.deliver(r.ready(rng))
		case n < 7:
			r.commit(id)
		case n < 9:
			r.tick(id)
		case n == 9:
			r.client(id)
		case n == 10:
			r.rotate(id)
		case rng.IntN(2) == 0:
			r.reincarnate(id, tracelog.Restart)
		default:
			r.reincarnate(id, tracelog.Wipe)
		}
	}
}

// write writes all files to a new folder and returns their names.
func (r *run) write() []string {
	dir := r.t.TempDir()
	for _, a := range r.nodes {
		before := int64(0)
		for i, lines := range a.files {
			lines[0].Head.File, lines[0].Head.Before = i+1, before
			rotation := i + 1
			if i == len(a.files)-1 {
				rotation = 0
			}
			var b bytes.Buffer
			for _, l := range lines {
				text, err := json.Marshal(l)
				if err != nil {
					r.t.Fatal(err)
				}
				b.Write(append(text, '\n'))
			}
			before = int64(b.Len())
			if err := os.WriteFile(filepath.Join(dir, tracelog.Name(a.Agent, rotation)), b.Bytes(), 0o666); err != nil {
				r.t.Fatal(err)
			}
		}
	}
	_, files, err := Setting([]string{dir})
	if err != nil {
		r.t.Fatal(err)
	}
	return files
}

func check(t *testing.T, sys *model.System, files []string) *Report {
	t.Helper()
	r, err := Check(sys, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// stop stops an agent properly.
func (r *run) stop(id model.ID) {
	r.commit(id)
	a := r.nodes[id-1]
	a.line(tracelog.Line{Stop: &tracelog.Stop{Point: a.Point}})
}
