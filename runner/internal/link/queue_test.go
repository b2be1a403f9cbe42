package link

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/runner/internal/wire"
)

// parcel is a message that has a size, but takes no memory.
type parcel struct{ id, size int }

func (p parcel) Size() int { return p.size }

// trimmed is the reference for queue.trim. It computes everything anew after each drop.
func trimmed(list []parcel) []parcel {
	for {
		bytes := 0
		spared := parcel{id: -1}
		for _, p := range list {
			bytes += p.size
			if p.size > maxWaitingBytes/2 {
				spared = p
			}
		}
		if len(list) <= maxWaiting && bytes-spared.size <= maxWaitingBytes {
			return list
		}
		oldest := slices.IndexFunc(list, func(p parcel) bool { return p != spared })
		list = slices.Delete(list, oldest, oldest+1)
	}
}

func TestAQueueAgreesWithAPlainList(t *testing.T) {
	const half = maxWaitingBytes / 2
	sizes := []int{0, 1, half / 8, half / 3, half, half + 1, 3 * half}
	random := rand.New(rand.NewPCG(1, 2))
	var q queue[parcel]
	var list []parcel
	for step := range 50_000 {
		switch choice := random.IntN(4); {
		case choice == 0:
			before := len(list)
			list = trimmed(list)
			if got, want := q.trim(), before-len(list); got != want {
				t.Fatalf("step %d drops %d messages, want %d", step, got, want)
			}
		case choice == 1 && len(list) > 0:
			i := random.IntN(len(list))
			q.take(i)
			list = slices.Delete(list, i, i+1)
		default:
			i := random.IntN(len(list) + 1)
			p := parcel{step, sizes[random.IntN(len(sizes))]}
			q.insert(i, p)
			list = slices.Insert(list, i, p)
		}
		if !slices.Equal(q.waiting, list) {
			t.Fatalf("after step %d, the queue is %v, want %v", step, q.waiting, list)
		}
	}
}

// BenchmarkFullQueue measures what each message costs while its receiver is down or too slow.
func BenchmarkFullQueue(b *testing.B) {
	run := func(name string, first wire.Message) {
		b.Run(name, func(b *testing.B) {
			var q queue[wire.Message]
			q.insert(0, first)
			for len(q.waiting) < maxWaiting {
				q.insert(len(q.waiting), wire.Message{})
			}
			for b.Loop() {
				q.insert(len(q.waiting), wire.Message{})
				q.trim()
			}
		})
	}
	run("small messages", wire.Message{})
	run("behind a snapshot", wire.Message{Body: make([]byte, maxWaitingBytes)})
}
