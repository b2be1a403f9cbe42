package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// filters makes walks in which most things go well, and a few go wrong for a while. A plain walk spends its faults at once,
// and treats every message on its own. But many bugs need progress, and then that all messages of some sort are lost or
// late: the votes to one server, or everything from the old leader.
//
// A round is one walk. Each draws its own plan, as in swarm testing (Groce et al., ISSTA 2012), and calls only the handlers
// of the moves that it tries.
type filters struct {
	*hunter
	rng       *rand.Rand
	usual     int // the length of recent walks that could be long
	hasEnds   bool
	hasFaults bool
	kinds     []string // by message

	// Of the current walk.
	plan   plan
	active []filter
	stale  staleCopy
	phase  uint64 // a random number that selects the slow agents and the late messages

	// Buffers.
	sources, later, held []source
	spare                global.State
}

// plan says what goes wrong in a walk.
type plan struct {
	length              int
	span                int   // the moves during which filters begin and faults happen
	filtersAt, faultsAt []int // numbers of moves

	eagerness     float64 // the probability that an agent acts by itself when its turn comes, and messages could be delivered
	hasSlowAgents bool    // in each phase, a third of the agents
	hasLateMail   bool    // in each phase, a sixth of the messages
}

var eagernesses = [...]float64{0.03, 0.2, 1}

// filter selects messages by their kind, sender and receiver. A zero value stands for any.
type filter struct {
	kind     string
	from, to model.ID
	until    int  // the move of the walk at which it ends
	drops    bool // if the system allows that; otherwise, the messages wait until nothing else can happen
}

// staleCopy is a duplicated message whose last copy waits until a move of the walk. Most protocols tolerate a copy that arrives at
// once; see TestStaleCopy.
type staleCopy struct{ message, until int }

func (c staleCopy) holds(s source, f *global.State) bool {
	return c.until > 0 && s.message == c.message && f.Net.Count(uint32(c.message)) == 1
}

const (
	mostFilters = 4
	mostFaults  = 3
	phaseLength = 14  // on average, in moves
	longWalk    = 150 // most bugs are less deep
)

func newFilters(h *hunter) *filters {
	return &filters{
		hunter: h, rng: rand.New(rand.NewPCG(h.Seed, 0)), hasEnds: h.Checker.Any((*property.Property).ByEnd),
		hasFaults: slices.ContainsFunc(model.Faults(), func(f model.Fault) bool { return f.Allowed(h.Sys.Model) }),
	}
}

func (w *filters) drawPlan() plan {
	// Near the start, most local transitions are known, so short walks are cheap.
	lengths := [...]int{30, 30, 60, 60, longWalk, longWalk, longWalk}
	p := plan{length: lengths[w.rng.IntN(len(lengths))]}
	if w.rng.IntN(50) == 0 {
		p.length = walkLength
	}
	p.span = 4 + min(p.length, w.usual)/(1+w.rng.IntN(2))
	for range w.rng.IntN(mostFilters + 1) {
		p.filtersAt = append(p.filtersAt, w.rng.IntN(p.span)/(1+w.rng.IntN(3)))
	}
	if w.hasFaults {
		for range w.rng.IntN(mostFaults + 1) {
			p.faultsAt = append(p.faultsAt, w.rng.IntN(p.span))
		}
	}
	p.eagerness = eagernesses[w.rng.IntN(len(eagernesses))]
	p.hasSlowAgents = w.rng.IntN(2) == 0
	p.hasLateMail = w.rng.IntN(2) == 0
	return p
}

func (w *filters) round() error {
	return w.walk(w.start(w.rng.IntN(len(w.starts))))
}

// walk draws a plan, and moves a position by it.
func (w *filters) walk(p *position) error {
	w.Walks++
	w.plan, w.active = w.drawPlan(), w.active[:0]
	step := 0
	for ; ; step++ {
		isOpen := w.visit(p)
		if !isOpen || step == w.plan.length {
			break
		}
		var move global.Move
		err := w.at(p, func() (err error) {
			move, err = w.next(p, step)
			return err
		})
		if err != nil {
			return err
		}
		if move.Effect == nil {
			break
		}
		if err := w.poll(); err != nil {
			return err
		}
		w.advance(p, move, &w.spare)
	}
	if w.plan.length >= longWalk {
		w.usual = (3*w.usual + step + 3) / 4
	}
	if w.runs != nil && step < w.plan.length {
		return w.runs.judgeLast(p)
	}
	return nil
}

// next returns the next move of a walk, which has no Effect if there is none.
func (w *filters) next(p *position, step int) (move global.Move, err error) {
	w.sources = w.appendSources(w.sources[:0], &p.State)
	if step == 0 || step >= w.stale.until {
		w.stale = staleCopy{}
	}
	if step == 0 || w.rng.IntN(phaseLength) == 0 {
		w.phase = w.rng.Uint64()
	}
	w.active = slices.DeleteFunc(w.active, func(f filter) bool { return f.until <= step })
	for _, at := range w.plan.filtersAt {
		if at == step {
			w.addFilter(step + 1 + w.rng.IntN(2*w.plan.span))
		}
	}
	if slices.Contains(w.plan.faultsAt, step) {
		move, err = w.chooseFault(p)
	}
	if move.Effect != nil && move.Kind == model.Duplicate && w.rng.IntN(2) == 0 {
		w.stale = staleCopy{move.Message, step + w.rng.IntN(w.plan.length-step)}
	}
	if err == nil && move.Effect == nil {
		move, err = w.choose(p)
	}
	if err != nil || !w.hasEnds || move.Effect != nil && !move.Fault {
		return move, err
	}
	isAtEnd, err := w.isAtEnd(&p.State)
	if isAtEnd {
		w.judgeEnd(p)
	}
	return move, err
}

// addFilter adds a filter for messages like one that can be delivered now.
func (w *filters) addFilter(until int) {
	messages := slices.IndexFunc(w.sources, func(s source) bool { return s.message < 0 })
	if messages == 0 {
		return
	}
	like := w.sources[w.rng.IntN(messages)].message
	f := filter{from: w.Sys.Messages[like].From, to: w.Sys.Messages[like].To, until: until}
	f.drops = w.hasFaults && w.rng.IntN(3) > 0
	if w.rng.IntN(2) == 0 {
		f.kind = w.kindOf(like)
	}
	switch w.rng.IntN(3) {
	case 0:
		f.from = 0
	case 1:
		f.to = 0
	}
	w.active = append(w.active, f)
}

func (w *filters) kindOf(message int) string {
	for len(w.kinds) <= message {
		kind, _, _ := strings.Cut(w.Sys.Messages[len(w.kinds)].Label, " ")
		w.kinds = append(w.kinds, kind)
	}
	return w.kinds[message]
}

// filterOf returns the first active filter that selects the message of a source, or nil.
func (w *filters) filterOf(s source) *filter {
	for i := 0; i < len(w.active) && s.message >= 0; i++ {
		f, m := &w.active[i], &w.Sys.Messages[s.message]
		if (f.from == 0 || f.from == m.From) && (f.to == 0 || f.to == m.To) && (f.kind == "" || f.kind == w.kindOf(s.message)) {
			return f
		}
	}
	return nil
}

// isDelayed reports whether a source belongs to an agent that is slow in this phase, or to a message that is late.
func (w *filters) isDelayed(s source) bool {
	if s.message < 0 {
		return s != environment && w.isSlow(s.agent)
	}
	return w.isSlow(int(w.Sys.Receivers[s.message])) || w.plan.hasLateMail && mix(^w.phase, uint64(s.message))%6 == 0
}

func (w *filters) isSlow(agent int) bool {
	return w.plan.hasSlowAgents && mix(w.phase, uint64(agent))%3 == 0
}

// chooseFault returns a fault, or a move without an Effect if none is possible. All kinds are equally likely.
func (w *filters) chooseFault(p *position) (global.Move, error) {
	moves, _, err := w.allMoves(&p.State)
	var kinds []model.MoveKind
	for _, m := range moves {
		if m.Fault && !slices.Contains(kinds, m.Kind) {
			kinds = append(kinds, m.Kind)
		}
	}
	if len(kinds) == 0 {
		return global.Move{}, err
	}
	kind := kinds[w.rng.IntN(len(kinds))]
	return w.anyOf(slices.DeleteFunc(moves, func(m global.Move) bool { return m.Kind != kind })), nil
}

// choose gives the sources their turns in a random order, and returns the first move that one makes. If all have passed, it
// asks those again that have only waited, and last those that were held back. So a walk stops only at an end.
func (w *filters) choose(p *position) (global.Move, error) {
	w.later, w.held = w.later[:0], w.held[:0]
	for len(w.sources) > 0 {
		from := w.draw(&w.sources)
		f := w.filterOf(from)
		var moves []global.Move
		var err error
		switch {
		case f != nil && f.drops:
			w.held = append(w.held, from)
			moves, err = w.movesOf(&p.State, from, isLoss)
		case f != nil || w.isDelayed(from) || w.stale.holds(from, &p.State):
			w.held = append(w.held, from)
		case from.message < 0 && w.rng.Float64() >= w.plan.eagerness:
			w.later = append(w.later, from)
		default:
			moves, err = w.movesOf(&p.State, from, isNoFault)
		}
		if err != nil || len(moves) > 0 {
			return w.anyOf(moves), err
		}
	}
	for _, rest := range [...]*[]source{&w.later, &w.held} {
		for len(*rest) > 0 {
			moves, err := w.movesOf(&p.State, w.draw(rest), isNoFault)
			if err != nil || len(moves) > 0 {
				return w.anyOf(moves), err
			}
		}
	}
	return global.Move{}, nil
}

func isLoss(m global.Move) bool { return m.Kind == model.Drop || m.Kind == model.Disconnect }

// draw removes a random element from a list.
func (w *filters) draw(list *[]source) source {
	w.Charge(search.Draw, 1)
	all := *list
	i := w.rng.IntN(len(all))
	drawn := all[i]
	all[i] = all[len(all)-1]
	*list = all[:len(all)-1]
	return drawn
}

func (w *filters) anyOf(moves []global.Move) global.Move {
	if len(moves) == 0 {
		return global.Move{}
	}
	return moves[w.rng.IntN(len(moves))]
}
