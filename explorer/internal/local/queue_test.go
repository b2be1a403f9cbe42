package local

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Contents behave like lists, and equal lists have the same number.
func TestPush(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	table := &Table{Queues: []Queue{{Contents: []Content{{}}}}}
	q := &table.Queues[0]
	var list []uint32
	content := uint32(0)
	for range 2000 {
		if len(list) > r.IntN(12) {
			list, content = list[1:], q.Contents[content].Rest
		} else {
			m := uint32(r.IntN(3))
			list, content = append(list, m), table.Push(0, content, m)
		}
		if got := q.Messages(content); !slices.Equal(got, list) || int(q.Contents[content].Len) != len(list) {
			t.Fatalf("the content is %v with the length %d, want %v", got, q.Contents[content].Len, list)
		}
		if n, known := FindContent(table, list); !known || n != content {
			t.Fatalf("%v has the numbers %d and %d (known: %t)", list, content, n, known)
		}
		if runs := q.AppendMessages(nil, content); len(runs) != len(slices.Compact(slices.Clone(list))) {
			t.Fatalf("%v has %d runs of copies", list, len(runs))
		}
	}
}
