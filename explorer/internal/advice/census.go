package advice

import (
	"fmt"
	"hash/fnv"
	"hash/maphash"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// The limits of a census. It follows a search that has used up its time or memory, so its cost
// does not grow with the number of states.
const (
	sampleStates = 1 << 16
	sampleWords  = 1 << 20 // components of all these states
	localBytes   = 1 << 20 // of the encodings of the local states that are split into fields
	localExtra   = 32      // what a local state counts in addition, which limits their number
)

// Census contains the beginning of a search, with its local states split into fields.
type Census struct {
	sys    global.System
	sample [][]uint32   // the local states in all states of the first levels
	parts  []partHashes // of these states

	locals  []map[uint32]splitState // by agent and local state
	isWhole bool                    // locals contains every local state
	types   []stateType             // in order of their first agents
	kinds   []messageKind           // sorted by name
}

// stateType is a type of local states.
type stateType struct {
	name   string
	agents []int
	fields []string // sorted; a state that is no struct has one field without a name
}

func (t stateType) nameOf(field string) string {
	if field == "" {
		return t.name
	}
	return t.name + "." + field
}

// splitState contains the hash of each field of a local state. A collision only lowers a count.
type splitState map[string]uint64

type messageKind struct {
	name     string
	messages []uint32
}

// NewCensus reads the first levels of a search. levels contains the sizes of those that are complete.
func NewCensus(sys global.System, found search.Found, levels []int64) *Census {
	c := &Census{sys: sys}
	c.takeSample(found, levels)
	for a, states := range c.chooseLocals() {
		c.split(a, states)
	}
	byKind := map[string][]uint32{}
	for m := sys.Signals; m < len(sys.Messages); m++ {
		kind := model.MessageKind(sys.Caller.Body(sys.Messages[m].Body))
		byKind[kind] = append(byKind[kind], uint32(m))
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		c.kinds = append(c.kinds, messageKind{kind, byKind[kind]})
	}
	return c
}

// takeSample takes whole levels, because a part of a level would depend on the order of discovery.
func (c *Census) takeSample(found search.Found, levels []int64) {
	words, bytes := 0, 0
	seen := map[[2]uint32]bool{}
	seed := maphash.MakeSeed()
	fits := func() bool { return words <= sampleWords && bytes <= localBytes }
	for depth, states := range levels {
		before := len(c.sample)
		if int64(before)+states > sampleStates {
			return
		}
		const all = 1 << 30
		found.Level(depth, all, true, func(f *global.State) {
			if !fits() {
				return
			}
			c.sample = append(c.sample, slices.Clone(f.Agents))
			c.parts = append(c.parts, splitParts(c.sys, f, seed))
			words += len(f.Agents) + f.Net.Total() + c.sys.QueuesAt() + len(c.sys.Queues)
			for a, state := range f.Agents {
				if local := [2]uint32{uint32(a), state}; !seen[local] {
					seen[local] = true
					bytes += c.cost(a, state)
				}
			}
		})
		if !fits() {
			c.sample, c.parts = c.sample[:before], c.parts[:before]
			return
		}
	}
}

func (c *Census) cost(agent int, state uint32) int {
	return int(c.sys.Agents[agent].States[state].Size) + localExtra
}

// chooseLocals returns the local states to split, by agent: all if they fit, otherwise those of the sample.
// Without a sample, it returns the first.
func (c *Census) chooseLocals() [][]uint32 {
	first := make([][]uint32, len(c.sys.Agents))
	left := localBytes
	for a := range first {
		for state := uint32(0); int(state) < len(c.sys.Agents[a].States) && left >= 0; state++ {
			first[a] = append(first[a], state)
			left -= c.cost(a, state)
		}
	}
	c.isWhole = left >= 0
	if c.isWhole || len(c.sample) == 0 {
		return first
	}
	sampled := make([][]uint32, len(first))
	for a := range sampled {
		for _, agents := range c.sample {
			sampled[a] = append(sampled[a], agents[a])
		}
		slices.Sort(sampled[a])
		sampled[a] = slices.Clone(slices.Compact(sampled[a]))
	}
	return sampled
}

// split adds the next agent, with some of its local states.
func (c *Census) split(agent int, states []uint32) {
	id, name := model.ID(agent+1), engine.StateName(c.sys.Model.Agents[agent].StateType())
	i := slices.IndexFunc(c.types, func(t stateType) bool { return t.name == name })
	if i < 0 {
		i = len(c.types)
		c.types = append(c.types, stateType{name: name})
	}
	t := &c.types[i]
	t.agents = append(t.agents, agent)
	locals, names := map[uint32]splitState{}, map[string]bool{}
	for _, state := range states {
		bytes := c.sys.Agents[agent].States[state].Bytes
		local := c.sys.Caller.Local(id, bytes)
		s := splitState{}
		if _, bound := local.State.(engine.Bound); bound {
			for _, f := range canonical.Brief(c.sys.Caller.Present(id, bytes)) {
				s[f.Name] = hashOf(f.Text)
			}
		} else {
			s.add("", reflect.ValueOf(local.State))
		}
		for name := range s { //tidy:unordered it fills a set
			names[name] = true
		}
		locals[state] = s
	}
	c.locals = append(c.locals, locals)
	t.fields = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(t.fields, maps.Keys(names)))))
}

// add adds a field. If it has no name and is a struct, it adds the fields of that.
func (s splitState) add(name string, v reflect.Value) {
	if inner := canonical.AsGoMap(reflect.Indirect(v)); name == "" && inner.Kind() == reflect.Struct && inner.Type() != reflect.TypeFor[time.Time]() {
		for field, value := range inner.Fields() {
			switch {
			case canonical.IsBookkeeping(inner.Type(), field):
			case field.Anonymous && canonical.AsGoMap(value).Kind() == reflect.Struct:
				s.add("", value)
			default:
				s.add(field.Name, value)
			}
		}
		return
	}
	s[name] = hashOf(canonical.FormatValue(v, false))
}

func hashOf(text string) uint64 {
	f := fnv.New64a()
	f.Write([]byte(text))
	return f.Sum64()
}

// Variety is the number of distinct values of a part of the states.
type Variety struct {
	Name   string
	Values int
}

// IsWhole reports whether Fields counts all local states.
func (c *Census) IsWhole() bool { return c.isWhole }

// Agents counts the local states of each agent, and of the observer.
func (c *Census) Agents() (all []Variety) {
	for a := range c.sys.Agents {
		all = append(all, Variety{c.sys.Model.NameOf(model.ID(a + 1)), len(c.sys.Agents[a].States)})
	}
	if o := c.sys.Observer; o != nil {
		all = append(all, Variety{"the observer", len(o.States)})
	}
	return all
}

// Fields counts the values of each field, in the agent that has the most.
func (c *Census) Fields() (all []Variety) {
	for _, t := range c.types {
		for _, name := range t.fields {
			most := 0
			for _, a := range t.agents {
				values := map[uint64]bool{}
				for _, l := range c.locals[a] { //tidy:unordered it fills a set
					values[l[name]] = true
				}
				most = max(most, len(values))
			}
			all = append(all, Variety{t.nameOf(name), most})
		}
	}
	return all
}

// Messages counts the messages of each kind.
func (c *Census) Messages() (all []Variety) {
	for _, k := range c.kinds {
		all = append(all, Variety{k.name, len(k.messages)})
	}
	return all
}

// Largest returns a clause about the largest parts of a system whose search has not ended.
func Largest(sys global.System) string {
	most := slices.MaxFunc((&Census{sys: sys}).Agents(), func(a, b Variety) int { return a.Values - b.Values })
	return fmt.Sprintf("it has met %s of %s, and %s", printable.Plural(int64(most.Values), "state"), most.Name, printable.Plural(int64(len(sys.Messages)-sys.Signals), "different message"))
}
