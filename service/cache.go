package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/canonical"
)

// Cache is a fake cache, such as memcached. An entry can expire or be evicted at any time; each
// time costs one of Faults.Timeouts.
type Cache[K cmp.Ordered, V any] struct{ *Fake[Entries[K, V]] }

// Entries is the data of a Cache.
type Entries[K cmp.Ordered, V any] struct {
	Values  map[K]V
	Deleted map[K]int // how often each key was deleted
}

// NewCache returns an empty cache.
func NewCache[K cmp.Ordered, V any](name string) Cache[K, V] {
	return Cache[K, V]{NewFake(name, Entries[K, V]{}).Tick("evicts its first entry", func(e *Entries[K, V]) bool {
		keys := slices.Sorted(maps.Keys(e.Values))
		if len(keys) > 0 {
			delete(e.Values, keys[0])
		}
		return len(keys) > 0
	})}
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
	h, err := CallExact(ctx, c.Fake, "Get", func(e *Entries[K, V]) (hit[V], error) {
		v, found := e.Values[key]
		return hit[V]{v, found, e.Deleted[key]}, nil
	}, key)
	return h.Value, h.Lease, h.Found, err
}

// Set stores a value.
func (c Cache[K, V]) Set(ctx context.Context, key K, value V) error {
	return write(ctx, c.Fake, "Set", func(e *Entries[K, V]) { e.Values[key] = value }, key, value)
}

// Fill stores a value, unless the key was deleted after Get returned the lease.
func (c Cache[K, V]) Fill(ctx context.Context, key K, value V, lease int) error {
	return write(ctx, c.Fake, "Fill", func(e *Entries[K, V]) {
		if e.Deleted[key] == lease {
			e.Values[key] = value
		}
	}, key, value, "lease", lease)
}

// Delete removes a key, and invalidates all leases for it.
func (c Cache[K, V]) Delete(ctx context.Context, key K) error {
	return write(ctx, c.Fake, "Delete", func(e *Entries[K, V]) {
		delete(e.Values, key)
		e.Deleted[key]++
	}, key)
}
