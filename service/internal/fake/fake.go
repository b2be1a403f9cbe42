// Package fake is the boundary of a call: what a fake is to a search, what a call does to its data,
// and what comes back.
//
// Nothing is shared across the boundary. A function gets a private copy of the data, and its result
// and the data that it leaves are copied again. Only errors cross as they are.
//
// The package does not know who makes a call, or when it takes effect.
package fake

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/value"
)

// The errors that the rules know. Package service documents them.
var (
	ErrWait     = errors.New("service: the call has to wait")
	ErrContinue = errors.New("service: the call continues in another step")
	ErrConflict = errors.New("could not serialize access due to concurrent update")
	ErrEmpty    = errors.New("the queue is empty")
	ErrReset    = errors.New("connection reset by peer")
)

// Fake is a fake without its type. Its functions get pointers of the same type as Start.
type Fake struct {
	Name    string
	Start   any                            // points to the initial data; never modified
	Ticks   []func(data any) []Tick        // each lists steps that can be possible; it must not modify the data
	Crash   func(data any, process string) // or nil
	Queue   func(data any) Queue           // nil unless it is a queue
	Present func(data any) any             // returns the part of the data that users know
	Caveat  string                         // what "holds" must say about it; can be empty
	Warning string                         // what every verdict must say about it; can be empty
	Age     *Request                       // remote; runs when time has passed; or nil
	Errors  []error                        // with which its calls can fail, besides ErrReset
	Engines []string                       // names of types that are not memory of the service

	// The parts of its engine. Each can be nil.
	Guesser    Guesser
	Locker     Locker
	Watcher    Watcher
	Accountant Accountant

	Failures      []Failure // besides the Errors, and those of connections
	KeepsSessions bool      // it never ends the session of a live client
	IsOverNetwork bool      // its requests in flight expire, even if they are not Remote
}

// The parts of an engine. service.Engine documents them.
type (
	Guesser interface {
		AllowGuesses(isAllowed bool)
		WrongGuesses() int
		Largest() string
	}
	Locker  interface{ NoticesLocks() bool }
	Watcher interface {
		StartWatching(learned func()) bool
		StopWatching() error
	}
	Accountant interface {
		OpenAccount()
		TakeWork() int64
	}
)

// HidesLocks reports whether commands can so far only wait for what another session holds.
func (f *Fake) HidesLocks() bool { return f.Locker != nil && !f.Locker.NoticesLocks() }

// IsQueue reports whether it is a queue.
func (f *Fake) IsQueue() bool { return f.Queue != nil }

// Tick is a step of a fake without a call.
type Tick struct {
	Name string
	Do   func(data any) (possible bool)
}

// Queue is the data of a queue.
type Queue interface {
	Content() (visible int, hidden []int) // the hidden messages are given by their numbers
	Show(number int)                      // makes a hidden message the first visible one
}

// Request is a call of a fake.
type Request struct {
	Fake   *Fake
	Method string
	Args   []any
	Do     func(data any) (any, error)
	Traits Traits

	// Remote replaces Do in a Detached request whose function must run outside of all processes.
	Remote  func(data any, now Clock) (any, error)
	Session string // the name of the session to which it belongs; can be empty
}

// Clock returns the time, truncated to a resolution.
type Clock = func(resolution time.Duration) time.Time

// Traits are promises about the function of a request.
type Traits uint8

// The traits.
const (
	Exact       Traits = 1 << iota // it depends only on the data, the method and the arguments, and changes only the data
	Detached                       // it is Exact and refers to no memory of its caller, so it can run after the caller has ended
	ReadOnly                       // it never changes the data
	Receives                       // it takes a message from a queue
	EndsSession                    // it removes what its session has left
	Private                        // it matters only to its own connection; if it is also ReadOnly, its answer is constant
	Connected                      // it comes through a connection
	Dials                          // it opens a connection
)

// Has reports whether a trait is set.
func (t Traits) Has(trait Traits) bool { return t&trait != 0 }

// String returns the text in paths.
func (r *Request) String() string {
	words := []string{r.Fake.Name + "." + r.Method}
	for _, a := range r.Args {
		words = append(words, value.Text(a, false))
	}
	return strings.TrimSpace(strings.Join(words, " "))
}

// Data is a value of a fake's data. Equal values from one Store are the same *Data.
type Data struct {
	ID      int
	Value   any   // never modified
	Visible int   // the number of the visible messages of a queue
	Hidden  []int // the numbers of its hidden ones
}

// Answer is what a call returns.
type Answer struct {
	ID    int
	Value any // never modified
	Err   error
}

// String returns the text in paths.
func (a *Answer) String() string {
	switch {
	case a.Err != nil:
		return fmt.Sprint("error: ", a.Err)
	case a.Value == struct{}{}:
		return "ok"
	}
	return value.Text(a.Value, true)
}

// Effect is the outcome of a call.
type Effect struct {
	Data   *Data
	Answer *Answer // nil: the call has to wait or, if the data has changed, continues
	Note   string  // why a command continues, or empty
}

// Resembles reports whether two effects are equal, except for the identity of their errors.
func (e Effect) Resembles(other Effect) bool {
	a, b := e.Answer, other.Answer
	if a == nil || b == nil {
		return e == other
	}
	return e.Data == other.Data && value.Equal(a.Value, b.Value) && fmt.Sprint(a.Err) == fmt.Sprint(b.Err)
}

// Store numbers data and answers. The zero Store is ready to use.
type Store struct {
	data    map[dataKey]*Data
	answers map[answerKey]*Answer
}

type dataKey struct {
	fake  *Fake
	value string
}

type answerKey struct {
	call, value string
	err         any
}

// NotPlain is the panic value of a Store that is given a value which is not plain.
type NotPlain struct{ error }

func keyOf(what, name string, v any) string {
	key, err := value.AppendKey(nil, v)
	if err != nil {
		panic(NotPlain{fmt.Errorf("%s of %s is not a plain value: %w", what, name, err)})
	}
	return string(key)
}

// Start returns the initial data of a fake.
func (s *Store) Start(f *Fake) *Data {
	return s.Change(f, &Data{Value: f.Start}, func(any) bool { return true })
}

// Change returns the data that a function makes of other data, or nil if it returns false.
func (s *Store) Change(f *Fake, before *Data, do func(data any) bool) *Data {
	data := value.Clone(before.Value)
	if !do(data) {
		return nil
	}
	value.MakeMaps(data)
	key := dataKey{f, keyOf("the data", f.Name, data)}
	if s.data == nil {
		s.data = map[dataKey]*Data{}
		s.answers = map[answerKey]*Answer{}
	}
	if s.data[key] == nil {
		d := &Data{ID: len(s.data), Value: value.Clone(data)}
		if f.Queue != nil {
			d.Visible, d.Hidden = f.Queue(data).Content()
		}
		s.data[key] = d
	}
	return s.data[key]
}

// Apply runs the function of a request, which the key identifies. It also returns the function's error.
//
// Answers to Exact requests are the same only if their errors are identical, because they are given
// to other callers. Other requests return their own error to their caller, so their answers compare
// errors by text, and are the same in each replay.
func (s *Store) Apply(r *Request, key string, before *Data) (Effect, error) {
	var result any
	var err error
	after := s.Change(r.Fake, before, func(data any) bool {
		result, err = r.Do(data)
		return !errors.Is(err, ErrWait)
	})
	if after == nil {
		return Effect{Data: before}, err
	}
	if r.Remote != nil && errors.Is(err, ErrContinue) {
		_, note, _ := strings.Cut(err.Error(), ErrContinue.Error()+": ")
		return Effect{Data: after, Note: note}, err
	}
	k := answerKey{call: key, value: keyOf("the result", r.Method, result)}
	switch {
	case err == nil:
	case !r.Traits.Has(Exact):
		k.err = fmt.Sprint(errors.Is(err, ErrConflict), err)
	case reflect.ValueOf(err).Comparable():
		k.err = err
	default:
		k.err = len(s.answers)
	}
	if s.answers[k] == nil {
		s.answers[k] = &Answer{ID: len(s.answers) + 1, Value: value.Clone(result), Err: err}
	}
	return Effect{Data: after, Answer: s.answers[k]}, err
}
