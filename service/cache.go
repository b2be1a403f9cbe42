package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Cache is a fake cache, such as memcached. Any entry can expire or be evicted at any time; each
// time costs one of Faults.Timeouts.
type Cache[K cmp.Ordered, V any] struct{ *Fake[Entries[K, V]] }

// Entries is the data of a Cache.
type Entries[K cmp.Ordered, V any] struct {
	Values  map[K]V
	Deleted map[K]int // how often each key was deleted
	Changed map[K]int // how often each key got a value that it did not have
}

func (e *Entries[K, V]) lease(key K) int { return e.Deleted[key] + e.Changed[key] }

// store sets a value. A lease is from a time without one, so repeating a value need not be counted.
func (e *Entries[K, V]) store(key K, v V) {
	if old, found := e.Values[key]; !found || !value.Equal(old, v) {
		e.Values[key] = v
		e.Changed[key]++
	}
}

// NewCache returns an empty cache.
func NewCache[K cmp.Ordered, V any](name string) Cache[K, V] {
	return Cache[K, V]{NewFake(name, Entries[K, V]{}).addTicks(evictions)}
}

func evictions[K cmp.Ordered, V any](s *state[Entries[K, V]]) (ticks []fake.Tick) {
	for _, key := range slices.Sorted(maps.Keys(s.Data.Values)) {
		ticks = append(ticks, newTick("evicts "+value.Text(key, false), func(s *state[Entries[K, V]]) bool {
			delete(s.Data.Values, key)
			return true
		}))
	}
	return ticks
}

// hit is the result of Get.
type hit[V any] struct {
	Value V
	Found bool
	Lease int
}

func (h hit[V]) String() string {
	if h.Found {
		return canonical.Abridge(h.Value, true)
	}
	return fmt.Sprint("nothing, lease ", h.Lease)
}

// Get returns the value of a key. If there is none, it returns a lease for Fill.
func (c Cache[K, V]) Get(ctx context.Context, key K) (value V, lease int, found bool, err error) {
	h, err := read(ctx, c.Fake, "Get", func(e *Entries[K, V]) (hit[V], error) {
		v, found := e.Values[key]
		return hit[V]{v, found, e.lease(key)}, nil
	}, key)
	return h.Value, h.Lease, h.Found, err
}

// Set stores a value, and invalidates all leases for its key.
func (c Cache[K, V]) Set(ctx context.Context, key K, v V) error {
	v = value.Clone(v)
	return write(ctx, c.Fake, "Set", func(e *Entries[K, V]) { e.store(key, v) }, key, v)
}

// Fill stores a value, unless the key was set, filled or deleted after Get returned the lease. An
// eviction does not make a lease valid again.
func (c Cache[K, V]) Fill(ctx context.Context, key K, v V, lease int) error {
	v = value.Clone(v)
	return write(ctx, c.Fake, "Fill", func(e *Entries[K, V]) {
		if e.lease(key) == lease {
			e.store(key, v)
		}
	}, key, v, "lease", lease)
}

// Delete removes a key, and invalidates all leases for it.
func (c Cache[K, V]) Delete(ctx context.Context, key K) error {
	return write(ctx, c.Fake, "Delete", func(e *Entries[K, V]) {
		delete(e.Values, key)
		e.Deleted[key]++
	}, key)
}
