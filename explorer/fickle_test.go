package explorer_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// The same of how an agent begins.
func TestFreshThatChangesItsMind(t *testing.T) {
	for _, late := range []struct {
		state int
		sent  []model.Message[ticket]
	}{{0, nil}, {1, send(1, ticket{7})}, {0, send(1, ticket{8})}} {
		for _, o := range searches() {
			panics := 0
			err := exploreFails(t, systemOf(model.Of(scripted[int, ticket]{
				fresh: func(model.ID, int) (int, []model.Message[ticket]) {
					if panics > 1 {
						return late.state, late.sent
					}
					return 0, send(1, ticket{7})
				},
				receive: func(s int, _ model.Message[ticket]) (int, []model.Message[ticket]) {
					if s == 0 {
						return 2, send(1, ticket{7})
					}
					panics++
					panic("boom")
				},
			})), o)
			if want := "Fresh or Start of agent 1 is not pure: it behaves differently when the path is repeated"; !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s: the error is %v\nwant %s", o.Search, err, want)
			}
		}
	}
}

// A handler that does something else once the search is over, as one that looks at
// a clock may, is not pure. It is found out when the path is made again.
func TestHandlersThatChangeTheirMind(t *testing.T) {
	for _, c := range []struct {
		name string
		late func(s int) (int, []model.Message[ticket], bool) // what sending comes to then
		boom func(late bool) bool
		want string
	}{
		{"it does not send", func(s int) (int, []model.Message[ticket], bool) { return s + 1, nil, true }, func(bool) bool { return true },
			`an own action "send" of agent 1 in state 0 is not pure: it behaves differently when the path is repeated`},
		{"it goes elsewhere", func(s int) (int, []model.Message[ticket], bool) { return s + 2, send(2, ticket{7}), true }, func(bool) bool { return true },
			`an own action "send" of agent 1 in state 0 is not pure: it behaves differently when the path is repeated`},
		{"it is not possible", func(s int) (int, []model.Message[ticket], bool) { return s, nil, false }, func(bool) bool { return true },
			`an own action "send" of agent 1 in state 0 is not pure: it behaves differently when the path is repeated`},
		{"it panics", func(int) (int, []model.Message[ticket], bool) { panic("late") }, func(bool) bool { return true },
			`an own action "send" of agent 1 in state 0 is not pure: it behaves differently when the path is repeated`},
		{"it does not panic again", func(s int) (int, []model.Message[ticket], bool) { return s + 1, send(2, ticket{7}), true }, func(late bool) bool { return !late },
			`an own action "boom" of agent 2 in state 1 is not pure: it behaves differently when the path is repeated`},
	} {
		for _, o := range searches() {
			panics := 0
			sender := scripted[int, ticket]{actions: action("send", func(s int) (int, []model.Message[ticket], bool) {
				switch {
				case s > 0:
					return s, nil, false
				case panics > 1:
					return c.late(s)
				}
				return s + 1, send(2, ticket{7}), true
			})}
			receiver := scripted[int, ticket]{
				receive: func(s int, _ model.Message[ticket]) (int, []model.Message[ticket]) { return s + 1, nil },
				actions: action("boom", func(s int) (int, []model.Message[ticket], bool) {
					if s == 1 && c.boom(panics > 1) {
						panics++
						panic("boom")
					}
					return s, nil, false
				}),
			}
			err := exploreFails(t, systemOf(model.Of(sender), model.Of(receiver)), o)
			var e *explorer.HandlerError
			if !errors.As(err, &e) || !isError[*call.ImpureError](err) || !strings.HasPrefix(err.Error(), c.want+"\n") {
				t.Errorf("%s, %s: the error is a %T: %v\nwant %s", c.name, o.Search, err, err, c.want)
			}
		}
	}
}
