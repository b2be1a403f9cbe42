package bubble

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestDisturbed(t *testing.T) {
	if !Disturbed(runtime.GC) {
		t.Error("a garbage collection does not disturb")
	}
	for range 100 { // the machine can be busy
		if !Disturbed(func() {}) {
			return
		}
	}
	t.Error("everything disturbs")
}

func TestDisturbedWaitsForARunningCollection(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	type link struct{ next *link }
	var list *link // a long list makes the marking slow
	for range 2_000_000 {
		list = &link{list}
	}
	runtime.GC()
	for !writeBarrier.enabled {
		garbage = make([]byte, 1<<10)
	}
	Disturbed(func() {
		if writeBarrier.enabled {
			t.Error("the function starts while the garbage collector is marking")
		}
	})
	runtime.KeepAlive(list)
}

// garbage makes an allocation escape to the heap.
var garbage []byte
