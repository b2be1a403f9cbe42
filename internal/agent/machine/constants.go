package machine

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Packets, records and traces do not say which pointers are constants, such as sentinel errors: an address means nothing in
// another process, and earlier releases read and write the same bytes. So each process discovers the constants before
// its first step, in the same random walks, and recognizes them by their content. No later step changes what it knows, so
// all nodes and the validation of their traces decode alike.

// mostPasses limits the repetitions of the walks. A pass can take new branches, and so find new constants.
const mostPasses = 8

// discoverConstants makes the codecs keep the constants. It returns an error if a handler can tell a copy from its original.
func (m *Machine) discoverConstants() (err error) {
	ids := canonical.NewStoredIdentities()
	m.Codecs = m.Codecs.With(ids)
	hasPointers := func(c *canonical.Codec) bool { return c.Schema().HasPointers() }
	if hasPointers(m.Body) || slices.ContainsFunc(m.States, hasPointers) {
		err = m.walkUntilKnown(ids)
	}
	m.ids = ids.Fixed()
	m.Codecs = m.Codecs.With(m.ids)
	return err
}

func (m *Machine) walkUntilKnown(ids *canonical.Identities) (err error) {
	anything, _ := m.bodies.Codec(reflect.TypeFor[any]()) // an interface type is always plain
	for pass := range mostPasses {
		known := ids.Changes()
		err = m.walkAll(ids)
		if pass == 0 { // after the walks, because a mere sample of a type must not take the place of a constant with its content
			for _, v := range m.Sys.Values {
				ids.Hold(anything, v)
			}
		}
		if ids.Changes() == known {
			break
		}
	}
	return err
}

// errPanic ends a walk whose handler has panicked.
var errPanic = errors.New("the handler panics")

// settle makes a step of a walk, and discovers the constants in its result.
func (w *walk) settle(site call.Site, step func() (Outcome, error)) (Outcome, error) {
	if w.discovered == nil {
		return step()
	}
	type attempt struct {
		Outcome
		err error
	}
	seed := *w.source
	again := func() (a attempt) {
		defer func() {
			if recover() != nil {
				a.err = errPanic
			}
		}()
		*w.source = seed // for the same choices
		a.Outcome, a.err = step()
		return a
	}
	made, difference := canonical.Settle(w.discovered, again, func(first, later attempt) canonical.Agreement {
		switch {
		case (first.err == nil) == (later.err == nil) && slices.Equal(first.After, later.After) && w.EqualSent(first.Sent, later.Sent):
			return canonical.Same
		case errors.Is(later.err, errPanic):
			return canonical.Failed
		}
		return canonical.Different
	})
	if difference != nil && w.refusal == nil {
		w.refusal = fmt.Errorf("%s: %s", site, difference)
	}
	return made.Outcome, made.err
}

// Prober returns a prober for the properties of values that the machine has decoded.
func (m *Machine) Prober() *call.Prober { return call.NewProber(m.Codecs, m.ids.Fixed()) }
