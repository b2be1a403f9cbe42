package service

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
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

// KeysExpire lets the service forget any idempotency key, together with all older ones. Each time
// costs one of Faults.Timeouts.
func (e External[R]) KeysExpire() External[R] {
	e.addTicks(expiries)
	return e
}

func expiries[R any](s *state[Effects[R]]) (ticks []fake.Tick) {
	for i, newest := range slices.Sorted(maps.Values(s.Data.Keys)) {
		name := "forgets its oldest idempotency key"
		if i > 0 {
			name = fmt.Sprintf("forgets its %d oldest idempotency keys", i+1)
		}
		ticks = append(ticks, newTick(name, func(s *state[Effects[R]]) bool {
			maps.DeleteFunc(s.Data.Keys, func(_ string, n int) bool { return n <= newest })
			clear(s.Methods[:min(newest, len(s.Methods))])
			return true
		}))
	}
	return ticks
}

// number is the number of a request. Paths show it as "request 1".
type number int

func (n number) String() string { return fmt.Sprint("request ", int(n)) }

// Request performs a request, and returns its number: 1, 2, 3 and so on. If the same request was
// made before with this idempotency key, it has no effect, and returns the number of the first one.
// Another request or another name with this key returns ErrKeyUsed, as at Stripe. An empty key is
// none. The name is that of the method or endpoint, and is shown in paths.
func (e External[R]) Request(ctx context.Context, name, key string, r R) (int, error) {
	r = value.Clone(r)
	args := []any{r}
	if key != "" {
		args = append(args, "key "+key)
	}
	n, err := perform(ctx, e.Fake, name, detached, func(s *state[Effects[R]]) (number, error) {
		d := &s.Data
		if n, used := d.Keys[key]; used {
			if !value.Equal(d.Done[n-1], r) || !s.allowsMethod(n, name) {
				return 0, ErrKeyUsed
			}
			return number(n), nil
		}
		d.Done = slices.Concat(d.Done, []R{r})
		if key != "" {
			d.Keys[key] = len(d.Done)
			s.setMethod(len(d.Done), name)
		}
		return number(len(d.Done)), nil
	}, args...)
	return int(n), err
}

// allowsMethod reports whether request n has this name, or none: a Call of the user can add requests.
func (s *state[D]) allowsMethod(n int, name string) bool {
	return n > len(s.Methods) || s.Methods[n-1] == "" || s.Methods[n-1] == name
}

func (s *state[D]) setMethod(n int, name string) {
	for len(s.Methods) < n {
		s.Methods = append(s.Methods, "")
	}
	s.Methods[n-1] = name
}
