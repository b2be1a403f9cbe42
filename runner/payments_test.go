package runner

import (
	"cmp"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// These tests carry out on real nodes what the model of package delivery checks.

var errDial = &net.OpError{Op: "dial", Err: errors.New("refused")}

// A transport that has tried twice returns its last error, although the first attempt has arrived.
func TestAPaymentCountsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		end      func(*Node)
		isKilled bool
	}{"no restart": {}, "a stop": {end: (*Node).Stop}, "a kill": {(*Node).Kill, true}} {
		t.Run(name, func(t *testing.T) {
			for _, misleading := range []error{errDial, ErrStopped} {
				inPair(t, model.Fifo, model.Of(durableCourier{}), func(p *pair) {
					p.disturb(2, func(deliver func() error) error { return cmp.Or(deliver(), misleading) })
					p.send(1, "ten")
					if c.end != nil {
						p.restart(2, c.end)
						p.restart(1, (*Node).Stop)
					}
					p.disturb(2, nil)
					p.expect(2, "ten", c.isKilled)
					p.expectDuplicates(false)
				})
			}
		})
	}
}

func TestANodeThatIsKilledWhileIdleLosesNothing(t *testing.T) {
	for _, failure := range []error{ErrStopped, errors.New("code = Unavailable"), nil} {
		inPair(t, model.Fifo, model.Of(durableCourier{}), func(p *pair) {
			p.send(1, "a")
			p.end(2, (*Node).Kill)
			kept := make(chan func() error, 1)
			p.disturb(2, func(deliver func() error) error {
				if failure == nil { // a broker
					kept <- deliver
				}
				return failure
			})
			p.send(1, "b")
			p.start(2)
			p.disturb(2, nil)
			if failure == nil {
				if err := (<-kept)(); err != nil {
					t.Fatal(err)
				}
			}
			p.expect(2, "ab", true)
			p.expectDuplicates(false)
		})
	}
}

// A node with an empty disk cannot know whether the error was true.
func TestARetryAfterAWipeIsReported(t *testing.T) {
	inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
		p.send(2, "hello") // so agent 1 knows the folder
		p.disturb(2, func(deliver func() error) error { return cmp.Or[error](deliver(), errDial) })
		p.send(1, "ten")
		p.end(2, (*Node).Kill)
		p.disks[2] = new(memory)
		p.disturb(2, nil)
		p.start(2)
		p.expect(2, "ten", true)
		p.expectDuplicates(true)

		p.restart(2, (*Node).Stop) // it knows its numbers again
		p.log = lines{}
		p.disturb(2, losesResponse)
		p.send(1, "more")
		p.expect(2, "tenmore", false)
	})
}

func (p *pair) expectDuplicates(want bool) {
	p.t.Helper()
	if strings.Contains(p.log.String(), "can count twice") != want {
		p.t.Errorf("a report of duplicates is wanted: %t\n%s", want, &p.log)
	}
}

// counted counts the writes to a Storage, and refuses them when it is full.
type counted struct {
	memory
	writes atomic.Int64
	isFull atomic.Bool
}

func (c *counted) Save(record []byte) error {
	if c.isFull.Load() {
		return errors.New("the storage is full")
	}
	c.writes.Add(1)
	return c.memory.Save(record)
}

// withCounted restarts a node with a new Storage that has its record.
func (p *pair) withCounted(id model.ID) *counted {
	p.end(id, (*Node).Stop)
	disk := &counted{memory: *p.disks[id].(*memory)}
	p.disks[id] = disk
	p.start(id)
	return disk
}

// The numbers of packets share the write of a state, and otherwise need one only if duplicates
// matter.
func TestTheWritesForAMessage(t *testing.T) {
	for network, withoutChange := range map[model.Network]int64{model.Bag: 1, model.Fifo: 1, model.Set: 0, model.TCP: 0} {
		inPair(t, network, model.Of(durableCourier{}), func(p *pair) {
			disk := p.withCounted(2)
			p.send(1, "hello")
			for word, want := range map[string]int64{"a": 1, "": withoutChange} {
				before := disk.writes.Load()
				p.send(1, word)
				if writes := disk.writes.Load() - before; writes != want {
					t.Errorf("on %s, the word %q takes %d writes, and not %d", network, word, writes, want)
				}
			}
		})
	}
}

func TestAStopFailsOnlyIfItLosesSomething(t *testing.T) {
	for _, c := range []struct{ isQueued, isLossy, fails bool }{{}, {isQueued: true, isLossy: true}, {isQueued: true, fails: true}} {
		inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
			p.sys.Lossy = c.isLossy
			disk := p.withCounted(1)
			if c.isQueued {
				p.disturb(2, unreachable)
			}
			p.send(1, "a")
			disk.isFull.Store(true)
			n := p.nodes[1].Load()
			n.Stop()
			if err := n.Wait(); (err != nil) != c.fails {
				t.Errorf("with %+v, the stop gives %v", c, err)
			}
			disk.isFull.Store(false)
			p.start(1)
			p.disturb(2, nil)
			want := "a"
			if c.isQueued {
				want = ""
			}
			p.expect(2, want, !c.isLossy)
		})
	}
}

// A Transport gets no greetings, so nodes that have nothing to say never confirm each other.
func TestOnlyAPeerThatWasTriedCausesAWarning(t *testing.T) {
	const warning = "have not confirmed"
	inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
		p.sys.Wipe = nil
		p.end(2, (*Node).Stop)
		p.restart(1, (*Node).Stop)
		for range 5 {
			p.settle()
		}
		if strings.Contains(p.log.String(), warning) {
			t.Errorf("an idle node warns:\n%s", &p.log)
		}
		for range 5 {
			p.send(1, "a")
		}
		if strings.Count(p.log.String(), "the agents [2] "+warning) != 1 {
			t.Errorf("the node does not warn once:\n%s", &p.log)
		}
	})
}

func TestStoredQueuesFreeTheirSpace(t *testing.T) {
	inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
		p.end(1, (*Node).Stop)
		p.end(2, (*Node).Stop)
		p.disks, p.data = [3]Storage{}, [3]string{1: t.TempDir(), 2: t.TempDir()}
		size := func() int64 {
			info, err := os.Stat(filepath.Join(p.data[1], DiskName))
			if err != nil {
				t.Fatal(err)
			}
			return info.Size()
		}
		p.sys.Wipe = nil
		p.start(1)
		usual, word := size(), strings.Repeat("x", 2<<20)
		p.send(1, word)
		p.end(1, (*Node).Stop)
		sealed := size()
		file := filepath.Join(p.data[1], DiskName)
		if err := os.Chmod(file, 0o666); err != nil {
			t.Fatal(err)
		}
		p.start(2)
		p.start(1)
		p.expect(2, word, false)
		if sealed < int64(len(word)) || size() > usual {
			t.Errorf("the file had %d bytes, then %d with the queue, and now %d", usual, sealed, size())
		}
		if info, err := os.Stat(file); err != nil || info.Mode() != 0o666 {
			t.Errorf("the file has lost its mode: %v, %v", info, err)
		}
	})
}
