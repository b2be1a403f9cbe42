package choice

import (
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Pool contains equal agents, each with a Script of its own. A Script changes during a step, and several searches or
// nodes can share a system, so each step borrows an agent. A Pool is safe for concurrent use.
type Pool struct {
	create  func(s *Script) (agent any)
	idle    *sync.Pool
	own     *atomic.Pointer[instance] // see Own; it contains nil while the agent is lent
	codec   *canonical.Codec          // of any
	repeats *atomic.Int64             // see Counting; can be nil
	label   *string                   // see Following; can be nil

	isReversed bool
}

type instance struct {
	agent  any // a model.Node; that package imports this one
	script Script
}

// NewPool returns a pool of the agents that create returns.
func NewPool(create func(s *Script) (agent any)) *Pool {
	codec, _ := canonical.NewTypes().Codec(reflect.TypeFor[any]()) // an interface type is always plain
	p := &Pool{create: create, idle: &sync.Pool{}, own: new(atomic.Pointer[instance]), codec: codec}
	p.idle.New = func() any {
		in := &instance{}
		in.agent = create(&in.script)
		return in
	}
	return p
}

// PoolOf returns the pool of a model.Node, or nil if that makes no choices.
func PoolOf(node any) *Pool {
	if owner, ok := node.(interface{ ChoicePool() *Pool }); ok {
		return owner.ChoicePool()
	}
	return nil
}

// Create returns a new agent that takes its answers from a script of another pool.
func (p *Pool) Create(s *Script) (agent any) { return p.create(s) }

// Counting returns a pool with the same agents, whose Each adds to a counter how often it repeats a step.
func (p *Pool) Counting(repeats *atomic.Int64) *Pool {
	other := *p
	other.repeats = repeats
	return &other
}

// Following returns a pool with the same agents, whose Each makes only the choices that the label of
// a move names at the time. If that names none, as after a panic, Each follows its order.
func (p *Pool) Following(label *string) *Pool {
	other := *p
	other.label = label
	return &other
}

// Reversed returns a pool with the same agents, whose Each tries the alternatives from the last to the first.
func (p *Pool) Reversed() *Pool {
	other := *p
	other.isReversed = true
	return &other
}

// Own returns a new agent, and a pool that lends it whenever it is idle. The copies of that pool keep the constants of ids.
func (p *Pool) Own(ids *canonical.Identities) (agent any, _ *Pool) {
	in := p.idle.New().(*instance)
	own := *p
	own.own, own.codec = new(atomic.Pointer[instance]), p.codec.With(ids)
	own.own.Store(in)
	return in.agent, &own
}

// Each calls step once for each way to choose that the order includes, until it returns false. Each call must make the same
// step with the agent, and can then read the answers from the script.
func (p *Pool) Each(order Order, step func(agent any, s *Script) (more bool)) {
	in := p.own.Swap(nil)
	if in != nil {
		defer p.own.Store(in)
	} else {
		in = p.idle.Get().(*instance)
		defer p.idle.Put(in)
	}
	if p.isReversed {
		order = reversed(order)
	}
	ways := in.script.walk(order, p.label, func() bool { return step(in.agent, &in.script) })
	if p.repeats != nil {
		p.repeats.Add(int64(ways - 1))
	}
}
