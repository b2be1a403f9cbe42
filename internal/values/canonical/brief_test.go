package canonical_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

type mode int

func (m mode) String() string { return [...]string{"Off", "On"}[m] }

type lock struct {
	taken bool
	by    []int
}

type machine struct {
	mode  mode // unexported, but shown by name
	Lock  lock
	Votes map[int]bool
	Role  any
	Log   []lock
}

func TestBrief(t *testing.T) {
	m := machine{mode: 1, Votes: map[int]bool{2: true, 1: true, 3: false}, Role: lock{}, Log: []lock{{by: []int{4}}}}
	want := []canonical.Field{
		{Name: "mode", Text: "On", Kind: canonical.Constant},
		{Name: "Lock.taken", Text: "false", Zero: true, Kind: canonical.Bool},
		{Name: "Lock.by", Text: "[]", Zero: true, Kind: canonical.Collection},
		{Name: "Votes", Text: "{1, 2}", Kind: canonical.Collection},
		{Name: "Role", Text: "lock", Kind: canonical.Interface, Type: "lock"},
		{Name: "Log", Text: "[{by: [4]}]", Kind: canonical.Collection},
	}
	if diff := cmp.Diff(want, canonical.Brief(m)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if got, want := canonical.BriefText(m), "machine{mode: On, Votes: {1, 2}, Role: lock, Log: [{by: [4]}]}"; got != want {
		t.Errorf("%s, not %s", got, want)
	}
	if got := canonical.BriefText(mode(7)); got != "7" { // its String method panics
		t.Errorf("a constant without a name is %s", got)
	}
}

func TestWith(t *testing.T) {
	a, b := machine{mode: 1}, machine{Lock: lock{taken: true}}
	if got := canonical.BriefText(canonical.With(a, b, "Lock.taken")); got != "machine{mode: On, Lock: {taken: true}}" {
		t.Error(got)
	}
	if got := canonical.With(3, 4, ""); got != 3 {
		t.Error(got)
	}
}
