package advice

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// In the first levels of a search, the values of a finite system grow as those of an endless one do.
// But only in an endless one can a single path raise a value again and again. That path can need a
// rare order of moves. So short random walks continue the paths that have raised a value most often.

const (
	endlessAfter = 48 // raises; no finite model of bench/effort/corpus has more than 12
	pumpedMoves  = 24 // of a walk
	keptPaths    = 8  // for each quantity and number of raises
)

// Endless is what seems to grow without end.
type Endless struct {
	Value        string // the name of a value, or ""
	IsOfObserver bool   // that value is in the observer's state
	PilesUp      bool   // no value does, but the number of copies of a message
}

// Pump looks for what grows without end. It goes on until a limit of the search, unless it finds such
// a value. With shifts, it ignores the values of the type model.Counter.
func Pump(s *search.Search, shifts bool) (Endless, error) {
	starts, err := s.Begin()
	if err != nil {
		return Endless{}, s.Finish(err)
	}
	p := &pump{
		Search: s, shifts: shifts, random: rand.New(rand.NewPCG(0, 0)),
		numbers: map[quantity]int{}, readings: map[source][]reading{},
	}
	pile := p.ladders[p.numberOf(quantity{holder: inNetwork})]
	err = s.Sys.Caller.Watched(func() error {
		for p.endless == nil {
			err := p.walk(p.choose(starts))
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return Endless{PilesUp: pile.isEndless()}, s.Finish(err)
	}
	return Endless{Value: p.endless.name + " of " + p.endless.owner(s.Sys.Model), IsOfObserver: p.endless.holder == inObserver}, nil
}

// pump is the state of Pump.
type pump struct {
	*search.Search
	shifts bool
	random *rand.Rand

	ladders  []*ladder // the first is that of the copies of a message
	numbers  map[quantity]int
	readings map[source][]reading
	endless  *ladder
}

// ladder contains the paths that have raised a quantity.
type ladder struct {
	quantity
	rungs  [][]pumped // by the number of raises, from 1 on
	inVain int        // the walks since the last rung was added
}

func (l *ladder) isEndless() bool { return len(l.rungs) >= endlessAfter }

// pumped is the end of a path.
type pumped struct {
	state   global.State
	records []record // by ladder

	// avoided has the bits of the moves that the path puts off. A value often grows only as long as
	// some news does not arrive.
	avoided uint64
}

// record is the highest value of a quantity on a path, and how often that has risen.
type record struct{ peak, raises int }

func (p pumped) clone() pumped { return pumped{p.state.Clone(), slices.Clone(p.records), p.avoided} }

// source identifies a local state, a message, or a state of the observer.
type source struct {
	holder holder
	agent  int
	number uint32
}

// reading is the highest value that a source has for the quantity of a ladder.
type reading struct{ ladder, n int }

func (p *pump) numberOf(q quantity) int {
	n, isKnown := p.numbers[q]
	if !isKnown {
		n = len(p.ladders)
		p.numbers[q] = n
		p.ladders = append(p.ladders, &ladder{quantity: q})
	}
	return n
}

// choose returns the path to continue: one near the top of the ladder that has failed least for its
// height. The top itself can be a dead end.
func (p *pump) choose(starts []global.State) pumped {
	p.Charge(search.Number, len(p.ladders))
	best := &ladder{}
	for _, l := range p.ladders {
		isBetter := best.rungs == nil || l.inVain*len(best.rungs) < best.inVain*len(l.rungs)
		if isBetter && !l.isEndless() {
			best = l
		}
	}
	best.inVain++
	for _, paths := range slices.Backward(best.rungs) {
		if p.random.IntN(3) == 0 {
			return paths[p.random.IntN(len(paths))].clone()
		}
	}
	return pumped{state: starts[p.random.IntN(len(starts))].Clone()}
}

func (p *pump) walk(path pumped) error {
	var moves []global.Move
	for range pumpedMoves {
		p.Charge(search.Move, 1)
		if p.Interrupted() {
			return search.ErrCut
		}
		var err error
		moves, err = p.Sys.MovesInto(moves, path.state)
		p.Charge(search.Source, len(moves))
		if err != nil || len(moves) == 0 {
			return err
		}
		m := p.pick(&path, moves)
		p.Charge(search.Number, path.state.Size())
		p.Sys.Make(&path.state, m)
		if reduce.CrashedScopeOf(p.Sys.Model) == reduce.ToCrashed { // as the searches do
			p.Sys.DropUndeliverable(&path.state)
		}
		for _, r := range p.readingsAfter(&path.state, m) {
			p.note(&path, r)
		}
	}
	return nil
}

// pick chooses a move. About once in a walk, it changes which moves the path avoids.
func (p *pump) pick(path *pumped, moves []global.Move) global.Move {
	drawn := moves[p.random.IntN(len(moves))]
	if p.random.IntN(pumpedMoves) == 0 {
		path.avoided ^= p.bitOf(drawn)
	}
	wanted := slices.DeleteFunc(moves, func(m global.Move) bool { return path.avoided&p.bitOf(m) != 0 })
	if len(wanted) == 0 {
		return drawn
	}
	return wanted[p.random.IntN(len(wanted))]
}

// bitOf returns a bit for the kind of a move, its agent and its sender. Several can share one.
func (p *pump) bitOf(m global.Move) uint64 {
	n := 7*m.Agent + 23*int(m.Kind)
	if m.Message >= 0 {
		n += int(p.Sys.Messages[m.Message].From)
	}
	return 1 << (n % 64)
}

func (p *pump) readingsAfter(f *global.State, m global.Move) []reading {
	all := slices.Clone(p.read(source{inAgent, m.Agent, m.Next}))
	if p.Sys.Observer != nil {
		all = append(all, p.read(source{inObserver, 0, f.Component(p.Sys.ObserverAt())})...)
	}
	inFlight := p.Sys.Network(*f)
	for _, sent := range m.Sent {
		copies := 0
		for _, c := range inFlight {
			if c.Message() == sent {
				copies += c.Count()
			}
		}
		all = append(all, reading{0, copies})
		all = append(all, p.read(source{inMessage, 0, sent})...)
	}
	return all
}

// read returns the readings of a source, in the order of their names.
func (p *pump) read(from source) []reading {
	all, isKnown := p.readings[from]
	if isKnown {
		return all
	}
	g := gauge{peaks: peaks{}}
	record := g.recorder(quantity{holder: from.holder, agent: from.agent})
	switch from.holder {
	case inAgent:
		measureLocal(p.Sys, from.agent, from.number, record)
	case inMessage:
		measureMessage(p.Sys, from.number, record)
	case inObserver:
		measure(reflect.ValueOf(p.Sys.Observer.Value(from.number)), "the state", record)
	}
	quantities := slices.DeleteFunc(g.peaks.of(from.holder), func(q quantity) bool { return q.isCounter && p.shifts })
	slices.SortFunc(quantities, func(a, b quantity) int { return strings.Compare(a.name, b.name) })
	p.Charge(search.Move, len(g.peaks))
	for _, q := range quantities {
		all = append(all, reading{p.numberOf(q), g.peaks[q].n})
	}
	p.readings[from] = all
	return all
}

// note keeps a path if a reading in its last state is the highest so far.
func (p *pump) note(path *pumped, r reading) {
	for len(path.records) <= r.ladder {
		path.records = append(path.records, record{})
	}
	own, l := &path.records[r.ladder], p.ladders[r.ladder]
	if r.n <= own.peak || l.isEndless() {
		return
	}
	*own = record{r.n, own.raises + 1}
	if own.raises > len(l.rungs) {
		l.rungs, l.inVain = append(l.rungs, nil), 0
	}
	p.Charge(search.Move, 1)
	if paths := &l.rungs[own.raises-1]; len(*paths) < keptPaths {
		*paths = append(*paths, path.clone())
	} else {
		(*paths)[p.random.IntN(keptPaths)] = path.clone()
	}
	if l.isEndless() && l.holder != inNetwork && p.endless == nil {
		p.endless = l
	}
}
