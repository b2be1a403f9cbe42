package symmetry

import (
	"iter"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
)

// CheckStarts returns an error unless the images of the start states are start states. It must be called first.
func (g *Group) CheckStarts(starts []global.State) error {
	isStart := map[string]bool{}
	for _, f := range starts {
		isStart[f.Key()] = true
	}
	g.needAll()
	for i := 0; i < len(g.needed); i++ { // it grows
		for _, e := range g.generators {
			image, known := g.image(g.needed[i], e)
			if !known {
				return g.startError(g.needed[i], e)
			}
			g.need(image)
		}
	}
	if err := g.finish(); err != nil {
		return err
	}
	p := g.NewPermuter()
	for _, f := range starts {
		for _, e := range g.generators {
			image := f.Clone()
			p.exchange(&image, e)
			slices.Sort(image.Net)
			if !isStart[image.Key()] {
				return g.refusal(e, "the system can start in %s, but not with the two exchanged", global.NewLabels(g.sys).State(f.Agents))
			}
		}
	}
	return nil
}

// needAll needs all items of the table. That includes the contents that queues have had during the start, which are not
// in the log.
func (g *Group) needAll() {
	sizes := make([]int, g.queues())
	for a := range g.sys.Agents {
		sizes[a] = len(g.sys.Agents[a].States)
	}
	sizes[g.messages()] = len(g.sys.Messages)
	if g.sys.Observer != nil {
		sizes[g.observer()] = len(g.sys.Observer.States)
	}
	for q := range g.sys.Queues {
		sizes = append(sizes, len(g.sys.Queues[q].Contents))
	}
	for domain, size := range sizes {
		for number := range uint32(size) {
			g.need(item{domain, number})
		}
	}
}

// IsBehind reports whether the table has results that Check has not seen. Then no state may be expanded. It is
// false for a nil Group.
func (g *Group) IsBehind() bool { return g != nil && g.checked < len(g.sys.Log.Calls) }

// Check compares the new results of the table with their images, for which it calls user code. These are new
// results, too, so it visits whole orbits. It calls learned for each local state with a new result, and returns an
// error if one differs from its image. After local.ErrPaused, it can be called again.
//
// The log is in the order of the calls, so the images of a call's arguments have numbers when it is its turn: they
// are the results of the images of earlier calls.
func (g *Group) Check(learned func(agent int, state uint32)) error {
	for ; g.IsBehind(); g.checked++ {
		if g.sys.IsPaused() {
			return local.ErrPaused
		}
		q := g.sys.Log.Calls[g.checked]
		if q.Agent < len(g.sys.Agents) {
			learned(q.Agent, q.State)
		}
		for _, e := range g.generators {
			if err := g.checkCall(q, e); err != nil {
				return err
			}
		}
	}
	return g.finish()
}

// finish checks and completes the needed items.
func (g *Group) finish() error {
	for _, it := range g.needed {
		if it.domain >= g.messages() || !g.sys.Agents[it.domain].States[it.number].Halted {
			continue
		}
		for _, e := range g.generators {
			if image := g.mustImage(it, e); !g.sys.Agents[image.domain].States[image.number].Halted {
				return g.haltError(it, e)
			}
		}
	}
	g.complete()
	return nil
}

func (g *Group) checkCall(q local.Call, e int) error {
	switch queue := q.Agent - len(g.sys.Agents) - 1; {
	case queue >= 0:
		g.pushImage(queue, q.State, uint32(q.About), e)
		return nil
	case q.Agent == len(g.sys.Agents):
		return g.checkObserver(q.State, uint32(q.About), e)
	}
	return g.checkAgent(situation{item{q.Agent, q.State}, q.About}, e)
}

// pushImage makes the table learn the image of a queue's new content.
func (g *Group) pushImage(queue int, content, message uint32, e int) {
	pushed, _ := g.sys.Pushed(content, message)
	g.need(item{g.queues() + queue, pushed})
	image := g.mustImage(item{g.queues() + queue, content}, e)
	g.sys.Push(image.domain-g.queues(), image.number, g.mustImage(g.message(message), e).number)
}

// situation is a local state with a message to its agent, or with -1 for its own moves.
type situation struct {
	state   item
	message int
}

func (g *Group) imageOf(s situation, e int) situation {
	image := situation{g.mustImage(s.state, e), -1}
	if s.message >= 0 {
		image.message = int(g.mustImage(g.message(uint32(s.message)), e).number)
	}
	return image
}

// movesIn returns the moves in a situation. It can leave out the same own moves as the table has in another.
func (g *Group) movesIn(s, like situation) ([]local.Transition, error) {
	if s.message >= 0 {
		return g.sys.Receive(s.state.domain, s.state.number, uint32(s.message))
	}
	return g.sys.OwnMoves(s.state.domain, s.state.number, g.sys.Agents[like.state.domain].States[like.state.number].Omitted)
}

// checkAgent checks that each move in a situation has an image. The image of the situation is in the log, too, so
// it has no other moves.
func (g *Group) checkAgent(s situation, e int) error {
	other := g.imageOf(s, e)
	images, err := g.movesIn(other, s)
	if err != nil {
		return g.callError(e, s, other, err)
	}
	moves, err := g.movesIn(s, other)
	if err != nil {
		return g.callError(e, other, s, err)
	}
	for i := range moves {
		tr := &moves[i]
		isImage := func(candidate local.Transition) bool { return g.isImage(s.state.domain, tr, &candidate, e) }
		if !(i < len(images) && isImage(images[i])) && !slices.ContainsFunc(images, isImage) {
			return g.moveError(e, s, other, tr, images)
		}
		g.need(item{s.state.domain, tr.Next})
		for _, m := range tr.Sent {
			g.need(g.message(m))
		}
	}
	return nil
}

// isImage reports whether a transition is the image of one of an agent. Actions and choices can differ, because
// they can contain IDs. So can the order of the messages, unless they are in the same queue.
func (g *Group) isImage(agent int, tr, candidate *local.Transition, e int) bool {
	x, y := tr.Effect, candidate.Effect
	if x.Kind != y.Kind || x.Cost != y.Cost || x.Needs != y.Needs || x.Timing != y.Timing || x.Fails != y.Fails || len(x.Sent) != len(y.Sent) {
		return false
	}
	if next, known := g.image(item{agent, tr.Next}, e); !known || next.number != candidate.Next {
		return false
	}
	g.sent = append(g.sent[:0], y.Sent...)
	for _, m := range x.Sent {
		image, known := g.image(g.message(m), e)
		if !known {
			return false
		}
		g.sent = append(g.sent, image.number)
	}
	got, want := g.sent[:len(y.Sent)], g.sent[len(y.Sent):]
	for _, sent := range [][]uint32{got, want} {
		if g.sys.Model.Network.Ordered() {
			slices.SortStableFunc(sent, func(m, n uint32) int { return g.sys.Messages[m].Queue - g.sys.Messages[n].Queue })
		} else {
			slices.Sort(sent)
		}
	}
	return slices.Equal(got, want)
}

// ImagesOfOwn yields the agent and the effect of each image of an own transition, for exchanges
// that generate all others. It reads only the table, which has these images once Check has seen
// the transition.
func (g *Group) ImagesOfOwn(agent int, state uint32, tr local.Transition) iter.Seq2[int, *local.Effect] {
	return func(yield func(int, *local.Effect) bool) {
		for _, e := range g.generators {
			image, known := g.image(item{agent, state}, e)
			if !known {
				continue
			}
			for _, candidate := range g.sys.Agents[image.domain].States[image.number].Own {
				if g.isImage(agent, &tr, &candidate, e) && !yield(image.domain, candidate.Effect) {
					return
				}
			}
		}
	}
}

// checkObserver checks the observer's reaction to a transition. If that has several images, one of them must fit.
// The observer is called for all, so that each of the others is checked in turn.
func (g *Group) checkObserver(state, number uint32, e int) error {
	o := g.sys.Observer
	m, before := o.Seen(number)
	after, _ := o.After(state, number)
	from, to := item{g.observer(), state}, item{g.observer(), after}
	s := situation{item{m.Agent, before}, m.Message}
	images, err := g.movesIn(g.imageOf(s, e), s)
	if err != nil {
		return g.callError(e, s, g.imageOf(s, e), err)
	}
	fits := false
	for i := range images {
		if !g.isImage(m.Agent, &m.Transition, &images[i], e) {
			continue
		}
		got, err := o.Observe(g.mustImage(from, e).number, &images[i])
		if err != nil {
			return g.callError(e, s, g.imageOf(s, e), err)
		}
		want, known := g.image(to, e)
		fits = fits || known && got == want.number
	}
	if !fits {
		return g.observerError(e, from, to, s, &m.Transition)
	}
	g.need(to)
	return nil
}
