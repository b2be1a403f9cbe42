package hunt

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// schedule chooses the moves of a run. It makes only moves that fairness can demand: no fault, and no action that a run may leave out.
type schedule interface {
	// next returns a move that leads to another state. It has no Effect if there is none.
	next(f *global.State) (global.Move, error)
}

func (r *fairRuns) anySchedule() schedule {
	if r.rng.IntN(2) == 0 {
		return r.newRotation()
	}
	return r.newLottery(r.rng.IntN(len(eagernesses)))
}

// fairMovesOf returns the moves of a source that have a fairness class.
func (r *fairRuns) fairMovesOf(f *global.State, from source) ([]global.Move, error) {
	if err := r.fairness.Learn(r.Sys); err != nil {
		return nil, err
	}
	return r.movesOf(f, from, func(m global.Move) bool { return len(r.fairness.Of(m.Message, m.Agent, &m.Transition)) > 0 })
}

// lottery gives the sources their turns in a random order. Such a run is fair with probability 1, so it reaches the goal if it can.
type lottery struct {
	*fairRuns
	eagerness      float64 // the probability that an agent acts by itself when its turn comes, and messages could be delivered
	sources, later []source
}

var eagernesses = [...]float64{0.03, 0.2, 1}

// newLottery returns the lottery with a number. Consecutive ones differ in their eagerness.
func (r *fairRuns) newLottery(number int) *lottery {
	return &lottery{fairRuns: r, eagerness: eagernesses[number%len(eagernesses)]}
}

func (l *lottery) next(f *global.State) (global.Move, error) {
	l.sources, l.later = l.appendSources(l.sources[:0], f), l.later[:0]
	for len(l.sources) > 0 {
		from := l.draw(&l.sources)
		if from.message < 0 && l.rng.Float64() >= l.eagerness {
			l.later = append(l.later, from)
			continue
		}
		moves, err := l.fairMovesOf(f, from)
		if err != nil || len(moves) > 0 {
			return l.walker.anyOf(moves), err
		}
	}
	for len(l.later) > 0 {
		moves, err := l.fairMovesOf(f, l.draw(&l.later))
		if err != nil || len(moves) > 0 {
			return l.walker.anyOf(moves), err
		}
	}
	return global.Move{}, nil
}

// draw removes a random element from a list.
func (l *lottery) draw(list *[]source) source {
	l.Charge(search.Draw, 1)
	all := *list
	i := l.rng.IntN(len(all))
	drawn := all[i]
	all[i] = all[len(all)-1]
	*list = all[:len(all)-1]
	return drawn
}

// seniority makes a move of the class that has waited longest. A lottery can need exponentially many moves for a sequence of steps
// that another move keeps undoing, although strong fairness demands it.
type seniority struct {
	*fairRuns
	since   map[int32]int // by class: the time of its last move or, before that, when it was first possible
	time    int
	sources []source
}

func (s *seniority) next(f *global.State) (global.Move, error) {
	s.time++
	var oldest []global.Move
	least := s.time
	s.sources = s.appendSources(s.sources[:0], f)
	for _, from := range s.sources {
		moves, err := s.fairMovesOf(f, from)
		if err != nil {
			return global.Move{}, err
		}
		for _, m := range moves {
			switch since := s.waitsSince(m); {
			case since < least:
				least, oldest = since, append(oldest[:0], m)
			case since == least:
				oldest = append(oldest, m)
			}
		}
	}
	if len(oldest) == 0 {
		return global.Move{}, nil
	}
	m := s.walker.anyOf(oldest)
	for _, class := range s.fairness.Of(m.Message, m.Agent, &m.Transition) {
		s.since[class] = s.time
	}
	return m, nil
}

func (s *seniority) waitsSince(m global.Move) int {
	least := s.time
	for _, class := range s.fairness.Of(m.Message, m.Agent, &m.Transition) {
		if _, isKnown := s.since[class]; !isKnown {
			s.since[class] = s.time
		}
		least = min(least, s.since[class])
	}
	return least
}

// rotation delivers all messages, lets the next agents act, and begins again. A random run of many agents hardly ever returns to a
// state, but this one soon repeats itself. It also keeps agents in step, as in an election in which all time out together.
type rotation struct {
	*fairRuns
	actors []source // the agents and the environment, in the order of their turns
	atOnce int      // the number of actors between two deliveries
	turn   int      // of the next actor
	acts   map[source]int

	queue        []source // whose turn it is
	waves        int      // of messages since an actor has had its turn
	hasDelivered bool     // in the last wave
}

// mostWaves keeps messages that answer each other for ever from starving the actors.
const mostWaves = 8

func (r *fairRuns) newRotation() *rotation {
	s := &rotation{fairRuns: r, atOnce: 1, acts: map[source]int{}}
	for _, a := range r.rng.Perm(len(r.Sys.Agents)) {
		s.actors = append(s.actors, source{-1, a})
	}
	if r.Sys.Env != nil {
		s.actors = append(s.actors, environment)
	}
	if r.rng.IntN(2) == 0 && !r.Sys.Model.TimersLast { // otherwise, the messages of the first would cost the others their turns
		s.atOnce = len(s.actors)
	}
	return s
}

func (s *rotation) next(f *global.State) (global.Move, error) {
	// Twice the number of actors includes a wave of messages, wherever the rotation is.
	for passed := 0; passed <= 2*len(s.actors); {
		if len(s.queue) == 0 {
			s.refill(f)
			continue
		}
		from := s.queue[0]
		s.queue = s.queue[1:]
		moves, err := s.fairMovesOf(f, from)
		switch {
		case err != nil:
			return global.Move{}, err
		case len(moves) > 0 && from.message >= 0:
			s.hasDelivered = true
			return moves[moves[0].Agent%len(moves)], nil
		case len(moves) > 0:
			s.acts[from]++
			return moves[s.acts[from]%len(moves)], nil
		case from.message < 0:
			passed++
		}
	}
	return global.Move{}, nil
}

// refill queues a wave, which is all messages that can be delivered now, or else the next actors.
func (s *rotation) refill(f *global.State) {
	wantsWave := s.waves == 0 || (s.hasDelivered && s.waves < mostWaves)
	s.hasDelivered = false
	if !wantsWave {
		s.waves = 0
		for range s.atOnce {
			s.queue = append(s.queue, s.actors[s.turn%len(s.actors)])
			s.turn++
		}
		return
	}
	s.waves++
	s.queue = slices.DeleteFunc(s.appendSources(nil, f), func(from source) bool { return from.message < 0 })
	// The numbers of messages differ from round to round if their counters do.
	slices.SortStableFunc(s.queue, func(a, b source) int {
		m, n := &s.Sys.Messages[a.message], &s.Sys.Messages[b.message]
		return cmp.Or(cmp.Compare(m.To, n.To), cmp.Compare(m.From, n.From))
	})
}
