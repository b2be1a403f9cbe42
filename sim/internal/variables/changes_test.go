package variables

import (
	"fmt"
	"os"
	"testing"
	"testing/fstest"
)

func TestChanges(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"a/a.go": {Data: []byte(`package a
			import other "m/b"
			var assigned, counted, shadowed, inInit, read, addressed, setting int
			var indexed, aliased, filled = map[int]int{}, make(map[int]int), map[int]int{}
			var byMethod, asked = newT(), newT()
			func init() { inInit = 1; filled[1] = 1 }
			func (t *T) put() { t.grow() }
			func (t *T) grow() { t.n++ }
			func (t *T) get() int { return t.n }
			func f(shadowed int) {
				assigned, shadowed, _ = read, filled[1], len(filled)
				counted++
				delete(indexed, asked.get())
				g(aliased, &addressed)
				byMethod.put()
				other.Table.Store(1, 2)
			}`)},
		"a/a_test.go": {Data: []byte(`package a
			import ("github.com/caulk-go/caulk/sim"; "x.org/lib/v2")
			var ofTest int
			func TestA(t *testing.T) {
				ofTest, setting, lib.Level = 1, 1, 1
				w.Node(func(*sim.Node) { counted = 1 })
			}`)},
		"b/b.go":      {Data: []byte("package b; var Table sync.Map")},
		"unused/c.go": {Data: []byte("package c; var n int; func f() { n++ }")},
	})
	if err != nil {
		t.Fatal(err)
	}
	c := findChanges("m", "m/a", dir+"/a")
	const want = "[a.addressed a.aliased a.assigned a.byMethod a.counted a.indexed a.setting b.Table] [a.setting lib.Level]"
	if got := fmt.Sprint(c.changed, c.assigned); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
