package advice

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// peaksIn returns the peaks of the quantities of some holders in a level. It leaves out the values that the gauge has measured in
// earlier levels, because they cannot exceed the peaks there.
func (g *gauge) peaksIn(s *search.Search, level int, isReport bool, holders []holder) peaks {
	g.peaks = peaks{}
	clear(g.copies)
	var readers []func(*global.State)
	for _, h := range holders {
		switch h {
		case inAgent: // few states have the highest term, so the first states of a level are not enough
			g.readAgents(s.Found.LocalsAt(level, isReport))
		case inMessage:
			readers = append(readers, g.readMessages)
		case inObserver:
			readers = append(readers, g.readObserver)
		case inNetwork:
			readers = append(readers, g.readCopies)
		}
	}
	if len(readers) == 0 {
		return g.peaks
	}
	s.Found.Level(level, scanned, isReport, func(f *global.State) {
		for _, read := range readers {
			read(f)
		}
	})
	for m, most := range g.copies {
		if most.n > 1 {
			g.peaks[quantity{holder: inNetwork, message: uint32(m)}] = most
		}
	}
	return g.peaks
}

// gauge finds the peaks in some levels. It measures each distinct value once.
type gauge struct {
	sys    global.System
	peaks  peaks
	copies []peak // by message

	// The values that have been measured, by their numbers.
	locals       [][]bool
	messages     []bool
	observations map[uint32]bool

	// Buffers.
	list []uint32
	net  stateset.Network
}

func newGauge(sys global.System) *gauge {
	g := &gauge{sys: sys, copies: make([]peak, len(sys.Messages)), messages: make([]bool, len(sys.Messages)), observations: map[uint32]bool{}}
	for a := range sys.Agents {
		g.locals = append(g.locals, make([]bool, len(sys.Agents[a].States)))
	}
	return g
}

// recorder returns a function for measure that records the fields of a holder.
func (g *gauge) recorder(q quantity) func(name string, n int, isCounter bool) {
	return func(name string, n int, isCounter bool) {
		q.name, q.isCounter = name, isCounter
		g.peaks[q] = peak{n: max(g.peaks[q].n, n)}
	}
}

// readAgents measures the local states that occur, or the last of them, which usually have the highest values.
func (g *gauge) readAgents(occurs [][]bool) {
	for a := range occurs {
		record, measured := g.recorder(quantity{holder: inAgent, agent: a}), 0
		for state := len(occurs[a]) - 1; state >= 0 && measured < scanned/len(occurs); state-- {
			if occurs[a][state] && !g.locals[a][state] {
				g.locals[a][state] = true
				measureLocal(g.sys, a, uint32(state), record)
				measured++
			}
		}
	}
}

func (g *gauge) readMessages(f *global.State) {
	g.list = g.sys.Deliverable(g.list, *f)
	for _, m := range g.list {
		if !g.messages[m] {
			g.messages[m] = true
			measureMessage(g.sys, m, g.recorder(quantity{holder: inMessage}))
		}
	}
}

// measureMessage calls f for each quantity in a message.
func measureMessage(sys global.System, m uint32, f func(name string, n int, isCounter bool)) {
	measure(reflect.ValueOf(sys.Caller.Body(sys.Messages[m].Body)), "the state", func(name string, n int, isCounter bool) {
		f(strings.Replace(name, "the state", "the body", 1), n, isCounter)
	})
}

func (g *gauge) readObserver(f *global.State) {
	if g.sys.Observer == nil {
		return
	}
	if state := f.Component(g.sys.ObserverAt()); !g.observations[state] {
		g.observations[state] = true
		measure(reflect.ValueOf(g.sys.Observer.Value(state)), "the state", g.recorder(quantity{holder: inObserver}))
	}
}

func (g *gauge) readCopies(f *global.State) {
	net := f.Net
	if len(g.sys.Queues) > 0 {
		g.list = g.list[:0]
		for i := range g.sys.Queues {
			g.net = g.sys.Queues[i].AppendMessages(g.net[:0], f.Component(g.sys.QueuesAt()+i))
			g.list = g.net.List(g.list)
		}
		g.list = slices.DeleteFunc(g.list, g.sys.IsSignal)
		slices.Sort(g.list)
		g.net = g.net[:0].AppendList(g.list)
		net = g.net
	}
	for _, c := range net {
		to := g.sys.Receivers[c.Message()]
		most := &g.copies[c.Message()]
		switch {
		case c.Count() > most.n:
			*most = peak{c.Count(), g.sys.Agents[to].States[f.Agents[to]].Crashed}
		case c.Count() == most.n && c.Count() > 1:
			most.hasCrashed = most.hasCrashed || g.sys.Agents[to].States[f.Agents[to]].Crashed
		}
	}
}

// measureLocal calls f for each quantity in a state of an agent.
func measureLocal(sys global.System, a int, state uint32, f func(name string, n int, isCounter bool)) {
	value := version.Own(sys.Value(a, state))
	if _, bound := value.(engine.Bound); !bound {
		measure(reflect.ValueOf(value), "the state", f)
		return
	}
	for _, part := range canonical.Brief(sys.Caller.Present(model.ID(a+1), sys.Agents[a].States[state].Bytes)) {
		if n, err := strconv.Atoi(part.Text); err == nil {
			f(part.Name, n, false)
		}
	}
}

// measure calls f for each number in a value, and for the length of each list, map and string, with the
// name of the field.
func measure(v reflect.Value, name string, f func(name string, n int, isCounter bool)) {
	v = canonical.AsGoMap(v)
	switch {
	case v.CanInt():
		f(name, int(v.Int()), v.Type() == reflect.TypeFor[model.Counter]())
	case v.CanUint():
		f(name, int(v.Uint()), false)
	case v.CanFloat():
		f(name, int(v.Float()), false)
	case v.Kind() == reflect.String:
		f("the length of "+name, v.Len(), false)
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Array, v.Kind() == reflect.Map:
		f("the length of "+name, v.Len(), false)
		ofElements := name + "[]"
		for _, element := range v.Seq2() { //tidy:unordered only the maximum matters
			measure(element, ofElements, f)
		}
	case v.Kind() == reflect.Pointer, v.Kind() == reflect.Interface:
		measure(v.Elem(), name, f)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			measure(v.Field(i), strings.TrimPrefix(name+"."+v.Type().Field(i).Name, "the state."), f)
		}
	}
}
