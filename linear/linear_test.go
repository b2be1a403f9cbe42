package linear_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
)

type history = linear.History[linear.RegisterCall[string], string]

// event is a call or its result.
type event struct {
	client model.ID
	call   *linear.RegisterCall[string]
	result string
}

func write(client model.ID, v string) event { return event{client: client, call: new(linear.Write(v))} }
func read(client model.ID) event            { return event{client: client, call: new(linear.Read[string]())} }
func gets(client model.ID, v string) event  { return event{client: client, result: v} }

func of(events []event) history {
	var h history
	for _, e := range events {
		if e.call != nil {
			h = h.Invoke(e.client, *e.call)
		} else {
			h = h.Return(e.client, e.result)
		}
	}
	return h
}

func TestRegister(t *testing.T) {
	cases := []struct {
		name   string
		events []event
		want   string // the error; empty if the history is linearizable
	}{
		{"nothing", nil, ""},
		{"one after the other", []event{write(1, "a"), gets(1, ""), read(2), gets(2, "a")}, ""},
		{"a read before the write returns", []event{write(1, "a"), read(2), gets(2, "a"), gets(1, "")}, ""},
		{"a read before the write takes effect", []event{write(1, "a"), read(2), gets(2, ""), gets(1, "")}, ""},
		{"a stale read", []event{write(1, "a"), gets(1, ""), read(2), gets(2, "")},
			`no order of these calls explains why client 2 gets "" from read(): client 1 calls write("a") → "", client 2 calls read() → ""`},
		{"new, then old", []event{write(1, "a"), read(2), gets(2, "a"), read(3), gets(3, "")},
			`no order of these calls explains why client 3 gets "" from read(): client 1 calls write("a") → no answer yet, client 2 calls read() → "a", client 3 calls read() → ""`},
		{"old, then new", []event{write(1, "a"), read(3), gets(3, ""), read(2), gets(2, "a")}, ""},
		{"a call that never returns may take effect", []event{write(1, "a"), read(2), gets(2, "a"), read(2), gets(2, "a")}, ""},
		{"or not", []event{write(1, "a"), read(2), gets(2, ""), read(2), gets(2, "")}, ""},
		{"but not undo it", []event{write(1, "a"), read(2), gets(2, "a"), read(2), gets(2, "")},
			`no order of these calls explains why client 2 gets "" from read(): client 1 calls write("a") → no answer yet, client 2 calls read() → "a", client 2 calls read() → ""`},
		{"what nobody wrote", []event{read(1), gets(1, "b")}, `no order of these calls explains why client 1 gets "b" from read(): client 1 calls read() → "b"`},
		{"two writers, two orders", []event{write(1, "a"), write(2, "b"), gets(1, ""), gets(2, ""), read(1), read(2), gets(1, "a"), gets(2, "b")},
			`no order of these calls explains why client 2 gets "b" from read(): client 1 calls write("a") → "", client 2 calls write("b") → "", client 1 calls read() → "a", client 2 calls read() → "b"`},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := ""
			if err := linear.Register("").Check(of(c.events)); err != nil {
				got = err.Error()
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// The order of overlapping calls does not matter.
func TestHistoriesThatAreOne(t *testing.T) {
	a := of([]event{write(1, "a"), write(2, "b"), gets(1, ""), gets(2, "")})
	b := of([]event{write(2, "b"), write(1, "a"), gets(2, ""), gets(1, "")})
	if diff := cmp.Diff(a, b); diff != "" {
		t.Errorf("two histories (-one +other):\n%s", diff)
	}
	c := of([]event{write(1, "a"), gets(1, ""), write(2, "b"), gets(2, "")})
	if cmp.Equal(a, c) {
		t.Error("a call that had returned before another was made overlaps with it")
	}
}

func TestReturnWithoutACall(t *testing.T) {
	h := of([]event{write(1, "a"), gets(1, "")})
	if diff := cmp.Diff(h, h.Return(1, "late")); diff != "" {
		t.Errorf("a return without a call changes the history (-before +after):\n%s", diff)
	}
}

func TestMaxSteps(t *testing.T) {
	spec := linear.Register("")
	spec.MaxSteps = 1000
	events := []event{write(1, "first"), gets(1, "")}
	for client := range model.ID(30) {
		events = append(events, write(10+client, fmt.Sprint(client)))
	}
	events = append(events, read(1))
	if err := spec.Check(of(append(events, gets(1, "first")))); err != nil {
		t.Errorf("no lost call needs an effect, but: %v", err)
	}
	if err := spec.Check(of(append(events, gets(1, "stale")))); err == nil || !strings.HasPrefix(err.Error(), "undecided") {
		t.Errorf("a stale read after 30 lost calls: %v", err)
	}
}
