package linear_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
)

const timeout = "timeout"

func strict() linear.Spec[string, linear.RegisterCall[string], string] {
	spec := linear.Register("")
	spec.Unknown = func(result string) bool { return result == timeout }
	return spec
}

func TestUnknownOutcomes(t *testing.T) {
	timedOut := []event{write(1, "a"), gets(1, timeout)}
	for _, c := range []struct {
		name         string
		then         []event
		linearizable bool
	}{
		{"it has taken effect", []event{read(2), gets(2, "a"), read(2), gets(2, "a")}, true},
		{"it never does", []event{read(2), gets(2, ""), read(2), gets(2, "")}, true},
		{"but not later", []event{read(2), gets(2, ""), read(2), gets(2, "a")}, false},
		{"its client goes on", []event{write(1, "b"), gets(1, ""), read(2), gets(2, "b")}, true},
		{"and it overtakes nothing", []event{write(1, "b"), gets(1, ""), read(2), gets(2, "a")}, false},
	} {
		if err := strict().Check(of(slices.Concat(timedOut, c.then))); (err == nil) != c.linearizable {
			t.Errorf("%s: the error is %v", c.name, err)
		}
	}
}

func TestAClientGivesUp(t *testing.T) {
	for _, c := range []struct {
		name         string
		then         []event
		linearizable bool
	}{
		{"the call has taken effect", []event{read(1), gets(1, "a")}, true},
		{"it never does", []event{read(1), gets(1, "")}, true},
		{"it does later", []event{write(1, "b"), gets(1, ""), read(2), gets(2, "b"), read(2), gets(2, "a")}, true},
		{"the next call is in order", []event{write(1, "b"), gets(1, ""), read(2), gets(2, "")}, false},
	} {
		if err := linear.Register("").Check(of(slices.Concat([]event{write(1, "a")}, c.then))); (err == nil) != c.linearizable {
			t.Errorf("%s: the error is %v", c.name, err)
		}
	}
}

// canHappen reports whether the events can follow, if the register has a value, and each open call takes effect at some point
// before its return. results contains the results of those that have.
func canHappen(events []event, value string, open map[model.ID]linear.RegisterCall[string], results map[model.ID]string) bool {
	if len(events) == 0 {
		return true
	}
	for client, call := range open {
		others, more := maps.Clone(open), maps.Clone(results)
		delete(others, client)
		next, result := linear.Register("").Step(value, call)
		more[client] = result
		if canHappen(events, next, others, more) {
			return true
		}
	}
	e := events[0]
	open, results = maps.Clone(open), maps.Clone(results)
	result, tookEffect := results[e.client]
	if earlier, isOpen := open[e.client]; isOpen && e.call != nil {
		open[-model.ID(len(events))] = earlier // its client gives up, and it stays open under an unused ID
	}
	delete(open, e.client)
	delete(results, e.client)
	if e.call != nil {
		open[e.client] = *e.call
	} else if e.result != timeout && (!tookEffect || result != e.result) {
		return false
	}
	return canHappen(events[1:], value, open, results)
}

func TestUnknownOutcomesAgreeWithAllOrders(t *testing.T) {
	longtest.Require(t)
	rng := rand.New(rand.NewPCG(1, 2))
	verdicts := map[bool]int{}
	for range longtest.Scale(500, 5000) {
		var events []event
		possible := map[model.ID][]string{} // the results of each open call
		for range 10 {
			client := model.ID(1 + rng.IntN(3))
			switch results := possible[client]; {
			case results != nil && rng.IntN(5) > 0:
				events, possible[client] = append(events, gets(client, results[rng.IntN(len(results))])), nil
			case rng.IntN(2) == 0:
				events, possible[client] = append(events, read(client)), []string{"", "a", "b", timeout}
			default:
				events, possible[client] = append(events, write(client, []string{"a", "b"}[rng.IntN(2)])), []string{"", timeout}
			}
		}
		want := canHappen(events, "", map[model.ID]linear.RegisterCall[string]{}, map[model.ID]string{})
		verdicts[want]++
		if err := strict().Check(of(events)); (err == nil) != want {
			t.Fatalf("%v: the error is %v, but linearizable is %t", of(events).Calls, err, want)
		}
	}
	if verdicts[true] < 100 || verdicts[false] < 100 {
		t.Errorf("the verdicts are too one-sided: %v", verdicts)
	}
}
