package service

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/internal/value"
)

// ErrKeyUsed is the error of a request with an idempotency key that was used for a different one.
var ErrKeyUsed = errors.New("the idempotency key was used for another request")

// External is a fake of an external service, such as a bank or a mail provider. The effects of its
// requests cannot be undone. R is the type of requests.
type External[R any] struct{ *Fake[Effects[R]] }

// Effects is the data of an External.
type Effects[R any] struct {
	Done []R            // the requests that had an effect, in order
	Keys map[string]int // the number of the request for each idempotency key, from 1
}

// NewExternal returns a service without requests.
func NewExternal[R any](name string) External[R] { return External[R]{NewFake(name, Effects[R]{})} }

// KeysExpire lets the service forget idempotency keys, the oldest first. Each time costs one of
// Faults.Timeouts.
func (e External[R]) KeysExpire() External[R] {
	e.Tick("forgets its oldest idempotency key", func(d *Effects[R]) bool {
		numbers := slices.Sorted(maps.Values(d.Keys))
		maps.DeleteFunc(d.Keys, func(_ string, n int) bool { return n == numbers[0] })
		return len(numbers) > 0
	})
	return e
}

// number is the number of a request. Paths show it as "request 1".
type number int

func (n number) String() string { return fmt.Sprint("request ", int(n)) }

// Request performs a request, and returns its number: 1, 2, 3 and so on. If the same request was
// made before with this idempotency key, it has no effect, and returns the number of the first one.
// A different request with this key returns ErrKeyUsed, as at Stripe. An empty key is none. The name
// is shown in paths.
func (e External[R]) Request(ctx context.Context, name, key string, r R) (int, error) {
	r = value.Clone(r)
	args := []any{r}
	if key != "" {
		args = append(args, "key "+key)
	}
	n, err := perform(ctx, e.Fake, name, detached, onData(func(d *Effects[R]) (number, error) {
		if n, used := d.Keys[key]; used {
			if !value.Equal(d.Done[n-1], r) {
				return 0, ErrKeyUsed
			}
			return number(n), nil
		}
		d.Done = slices.Concat(d.Done, []R{r})
		if key != "" {
			d.Keys[key] = len(d.Done)
		}
		return number(len(d.Done)), nil
	}), args...)
	return int(n), err
}
