package bubble

import (
	"path"
	"runtime"
	"testing"
)

func TestOnlyUsersAndLibrariesAreUnderTest(t *testing.T) {
	_, here, _, _ := runtime.Caller(0)
	sim := path.Join(here, "../../../../sim/sim.go")
	for _, c := range []struct {
		name, function, file string
		want                 bool
	}{
		{"the user", "example.com/store.Put", "/src/store/put.go", true},
		{"a library", "example.com/raft.Apply", "/mod/example.com/raft@v1.0.0/api.go", true},
		{"caulk", caulkModule + "/sim.(*World).Action.func1", sim, false},
		{"caulk, inlined into the user's code", "example.com/store.setup.(*World).Action.func2", sim, false},
	} {
		if got := isUnderTest(c.function, c.file); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
