package heap_test

import (
	"testing"

	"github.com/caulk-go/caulk/internal/values/heap"
)

func BenchmarkDigest(b *testing.B) {
	w := heap.New()
	type server struct {
		log   []*node
		peers map[uint64]*counter
		name  string
	}
	s := &server{name: "a", peers: map[uint64]*counter{1: {step: stepUp}, 2: {step: stepUp}, 3: {}}}
	for i := range 20 {
		s.log = append(s.log, &node{value: i})
	}
	for b.Loop() {
		if _, err := w.Digest(s); err != nil {
			b.Fatal(err)
		}
	}
}
