package bubble

import (
	"cmp"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// The text of stack dumps is no part of Go's promise of compatibility. A change can leave it readable but mean something
// else, and a goroutine that a census overlooks can make a verdict wrong. So the first census is one whose result is known.

// checkDumps returns an error unless caulk reads the dumps of this program correctly.
func (rt *Runtime) checkDumps() error {
	if readsDumps.Load() {
		return nil
	}
	dump, err := rt.sampleDump()
	err = cmp.Or(err, checkSample(dump))
	readsDumps.Store(err == nil) //tidy:unordered it only saves time
	return err
}

// readsDumps is set when checkDumps has succeeded. Later dumps can be slow, because services leave goroutines behind.
var readsDumps atomic.Bool

// inSample are the blocked goroutines of a sample.
var inSample = Blocked{Locked: 2, Waiting: 3}

// sampleDump returns a dump from a bubble whose goroutines have labels, like those of a service, and wait in each way.
func (rt *Runtime) sampleDump() (dump string, err error) {
	var unsettled error
	_, err = rt.New().Close(func() {
		NewLabel()
		var mu sync.Mutex
		var rw sync.RWMutex
		var wg sync.WaitGroup
		done := make(chan struct{})
		mu.Lock()
		rw.Lock()
		wg.Go(mu.Lock)
		wg.Go(rw.RLock)
		wg.Go(func() { time.Sleep(time.Second) })
		wg.Go(func() { <-done })
		wg.Go(func() {
			select {
			case <-done:
			case <-time.After(time.Second):
			}
		})
		_, unsettled = Settle()
		dump = stackDump(true)
		if unsettled == nil && countNotDurablyBlocked() != inSample.Locked {
			unsettled = fmt.Errorf("caulk cannot read the bubbles of %s: %s", runtime.Version(), otherGo)
		}
		mu.Unlock()
		rw.Unlock()
		close(done)
		wg.Wait()
	})
	return dump, cmp.Or(err, unsettled)
}

// checkSample returns an error unless the census of a sample is right.
func checkSample(dump string) error {
	c := censusOf(dump, 0)
	if c.refused == nil && (c.Blocked != inSample || c.foreign != nil) {
		return fmt.Errorf("caulk cannot tell from a stack dump of %s what goroutines wait for: %s", runtime.Version(), otherGo)
	}
	return c.refused
}
