package live

import (
	"bytes"
	"context"
	"fmt"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/call"
)

// checks controls checks that would be too slow for every step.
type checks struct {
	steps       int
	comparisons int // between objects with the same identity
}

// comparisonsOutsideOfTests is enough to find most errors in Ignore, and takes at most a second.
const comparisonsOutsideOfTests = 5000

// canCompare reports whether another comparison is allowed.
func (c *checks) canCompare() bool {
	return testing.Testing() || c.comparisons < comparisonsOutsideOfTests
}

// gracePeriod is the time for which a goroutine can outlive its step. What it does meanwhile counts
// as a part of the step, as long as no other code waits for it.
const gracePeriod = 100 * time.Millisecond

// goroutines runs a step. After the first, second, fourth and so on, it checks that no goroutine of
// the step is still running.
func (c *checks) goroutines(step func()) {
	c.steps++
	if c.steps&(c.steps-1) != 0 {
		step()
		return
	}
	mark := fmt.Sprintf("%p %d", c, time.Now().UnixNano()) // unique, because a later search can reuse the address
	pprof.Do(context.Background(), pprof.Labels("caulk step", mark), func(context.Context) { step() })
	left := ""
	for wait := time.Microsecond; wait < gracePeriod; wait *= 2 {
		if left = running(mark); left == "" {
			return
		}
		time.Sleep(wait)
	}
	panic(&call.ImpureError{
		Why:    "a goroutine is still running after the step: " + left,
		Advice: "The timing of a goroutine cannot be repeated. Use the part of the library that has none (raft.RawNode, not raft.Node), or do its work in an action.",
	})
}

// running returns the function of a goroutine with this label, or "".
func running(mark string) string {
	var profile bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err != nil {
		return ""
	}
	for _, group := range strings.Split(profile.String(), "\n\n") {
		if !strings.Contains(group, mark) {
			continue
		}
		lines := strings.Split(strings.TrimSpace(group), "\n")
		return strings.Join(strings.Fields(lines[len(lines)-1])[2:3], "")
	}
	return ""
}

// identity returns the identity of an object.
func (n *Nodes[N, M]) identity(object *N) (id [16]byte, err error) {
	sum, err := n.walker.Digest(object)
	return [16]byte(sum[:16]), err
}

// identify is identity, but ends the search if something in the object cannot be compared, or if a
// name in Ignore matches nothing.
func (n *Nodes[N, M]) identify(object *N) [16]byte {
	id, err := n.identity(object)
	if err != nil {
		panic(&call.ValueError{Err: fmt.Errorf("the object contains a value that cannot be compared\n%w", err)})
	}
	names := slices.DeleteFunc(n.walker.Unused(), func(name string) bool { return name == writeCountName })
	if len(names) > 0 {
		panic(&call.ValueError{Err: fmt.Errorf("the field Ignore names %s, but the object has no such part: write Type or Type.field", strings.Join(names, " or "))})
	}
	return id
}

// Zeros is a random source that returns only zeros. After crypto/rand.Reader = live.Zeros{}, all
// random choices of a library that reads it are the same.
type Zeros struct{}

// Read fills b with zeros.
func (Zeros) Read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}
