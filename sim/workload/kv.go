package workload

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// KV is the workload of a store of keys and values, which is empty at first. Some keys are written once, and others are overwritten
// and deleted. Keys and values consist of ASCII letters, digits and hyphens, and no two puts have the same value.
//
// Its properties are:
//
//   - "no write is lost": after the faults, each node eventually returns for each key the result of a write that is not replaced.
//     A write is replaced if it was acknowledged before another acknowledged write of its key began.
//   - "no value is invented": a get returns only what has been put for its key.
//   - "reads succeed" and "writes succeed": after the faults, each node answers or rejects a get, and some node acknowledges a put of
//     a new key, and of each key that is overwritten.
type KV[S any] struct {
	// Put sets the value of a key.
	Put func(server S, key, value string) error

	// Get returns the value of a key. If the key has none, it must return "" and nil.
	Get func(server S, key string) (string, error)

	// Delete removes a key, which need not exist. If it is nil, no key is deleted.
	Delete func(server S, key string) error

	// Linearizable adds the property "linearizable": each call takes effect at one instant between its beginning and its end, also
	// during faults. A lost write then violates this property, at the first get that shows it.
	Linearizable bool

	// Times is the most puts in an execution; there are fewer gets and deletes. The default is 12.
	Times int

	// Padding makes values longer, each by up to so many bytes, so that a few puts fill a page or a segment.
	Padding int
}

// AddTo adds the workload to some servers, with the actions "put", "get" and "delete". Call it in the setup.
func (kv KV[S]) AddTo(servers *sim.Servers[S]) {
	s := &store[S]{KV: kv, client: newClient(servers, kv.Times), registers: map[string]*register{}}
	if kv.Put == nil || kv.Get == nil || kv.Padding < 0 {
		s.world.Refuse("a workload.KV needs Put and Get, and its Padding must not be negative")
	}
	operands := func(arg int) string { return keyToPut(arg) + ", " + valueToPut(arg) }
	s.addWrite("put", s.times, operands, func(server S, arg int) error {
		return s.put(server, keyToPut(arg), s.pad(valueToPut(arg), arg))
	})
	if kv.Delete != nil {
		s.addWrite("delete", (s.times+2)/3, sharedKey, func(server S, arg int) error {
			write := s.beginWrite(sharedKey(arg), "")
			return s.finish(write, kv.Delete(server, sharedKey(arg)))
		})
	}
	s.addGet()
	s.world.AddEventually(readsSucceed, s.readAll)
	for _, key := range []string{"new", "x", "y"} { // a fault can leave a single key locked
		s.world.AddProbe(writesSucceed, func() error { return s.putLast(key) })
	}
	if kv.Linearizable {
		s.world.AddFinally(linearizable, s.checkOrder)
	}
}

const (
	noWriteIsLost     = "no write is lost"
	noValueIsInvented = "no value is invented"
	linearizable      = "linearizable"
)

// store is a KV in one execution.
type store[S any] struct {
	KV[S]
	*client[S]
	registers map[string]*register
}

// keyToPut gives half of the puts a key of their own, because a later write would hide their loss. Keys depend only on the argument,
// so they stay the same while a plan is shrunk.
func keyToPut(arg int) string {
	if arg%2 == 0 {
		return fmt.Sprint("k", arg)
	}
	return sharedKey(arg)
}

// sharedKey prefers one of two keys, so that calls often meet.
func sharedKey(arg int) string {
	if arg/2%4 == 0 {
		return "y"
	}
	return "x"
}

func valueToPut(arg int) string { return fmt.Sprint("v", arg) }

// pad repeats a value in its padding, so that a mix of two values is noticed.
func (s *store[S]) pad(value string, arg int) string {
	length := s.Padding * (arg%13 + 1) / 13
	return value + strings.Repeat("-"+value, length/len(value)+1)[:length]
}

func (s *store[S]) register(key string) *register {
	if s.registers[key] == nil {
		s.registers[key] = newRegister(key)
	}
	return s.registers[key]
}

func (s *store[S]) keys() []string { return slices.Sorted(maps.Keys(s.registers)) }

func (s *store[S]) beginWrite(key, value string) *call {
	r := s.register(key)
	write := s.begin(value)
	r.writes = append(r.writes, write)
	r.rightReads = streak{}
	return write
}

func (s *store[S]) put(server S, key, value string) error {
	write := s.beginWrite(key, value)
	err := s.finish(write, s.Put(server, key, value))
	if write.isRejected && write.isSeen {
		s.world.Fail(noValueIsInvented, s.register(key).writeText(write)+" is rejected, although a get has returned its value")
	}
	return err
}

func (s *store[S]) putLast(key string) error {
	err := s.probe(func(server S, value string) error { return s.put(server, key, value) })
	if err != nil {
		return fmt.Errorf("put(%s): %w", key, err)
	}
	return nil
}

// addGet adds gets during the faults. Even if they may be stale, they fill caches and start repairs.
func (s *store[S]) addGet() {
	answered := s.world.AddGoal("get is answered")
	s.servers.Action("get", (s.times+1)/2, func(n *sim.Node, server S, arg int) {
		r := s.register(sharedKey(arg))
		read, err := s.get(n, server, r)
		if err == nil {
			s.world.Note(r.readText(read))
			answered()
		}
	})
	s.world.Label("get", func(arg int) string { return "get(" + sharedKey(arg) + ")" })
}

// get reads a key, and ends the execution if the result is wrong at any time.
func (s *store[S]) get(n *sim.Node, server S, r *register) (*call, error) {
	read := s.begin("")
	value, err := s.Get(server, r.key)
	if err != nil {
		return nil, fmt.Errorf("get(%s): %w", r.key, err)
	}
	read.value, read.end = value, s.tick()
	if err := r.checkWritten(read); err != nil {
		s.world.Fail(noValueIsInvented, fmt.Sprintf("node %d: %v", n.ID, err))
	}
	if !s.Linearizable {
		return read, nil
	}
	if err := r.checkFresh(read); err != nil {
		s.world.Fail(linearizable, fmt.Sprintf("node %d: %v", n.ID, err))
	}
	r.reads = append(r.reads, read)
	return read, nil
}

// readAll takes one key at a time, because a node can reject only some keys. A retry goes on with the key that has failed,
// because a store with a rate limit never answers all gets in a row.
func (s *store[S]) readAll() error {
	s.register(sharedKey(0)) // nodes must also answer in an execution without actions
	for _, key := range s.keys() {
		r := s.registers[key]
		err := r.rightReads.complete(s.world, func() error { return s.readKey(r) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *store[S]) readKey(r *register) error {
	return s.readEach(func(n *sim.Node, server S) error {
		read, err := s.get(n, server, r)
		if err != nil {
			return err
		}
		if err := r.checkFresh(read); err != nil {
			return &world.Unmet{Property: noWriteIsLost, Reason: err.Error()}
		}
		return nil
	})
}

func (s *store[S]) checkOrder() error {
	for _, key := range s.keys() {
		if err := s.registers[key].checkOrder(); err != nil {
			return err
		}
	}
	return nil
}
