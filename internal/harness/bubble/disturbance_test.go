package bubble

import (
	"runtime"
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
