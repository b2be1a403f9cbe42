package workload

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
)

// Package linear tries each write with an unknown outcome at every place.
func TestRegisterAgreesWithPackageLinear(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	verdicts := map[bool]int{}
	for range longtest.Scale(1000, 10_000) {
		r, history := randomHistory(random)
		want := linear.Register("").Check(history) == nil
		verdicts[want]++
		if err := r.checkOrder(); (err == nil) != want {
			t.Fatalf("checkOrder returns %v for %v", err, history.Calls)
		}
		for _, read := range r.reads {
			if err := r.checkFresh(read); want && err != nil {
				t.Fatalf("checkFresh returns %v for the linearizable %v", err, history.Calls)
			}
		}
	}
	if min(verdicts[true], verdicts[false]) < 200 {
		t.Errorf("one verdict is rare: %v", verdicts)
	}
}

func randomHistory(random *rand.Rand) (r *register, h linear.History[linear.RegisterCall[string], string]) {
	r = newRegister("x")
	var open []*call
	for now := 1; now < 22; now++ {
		if random.IntN(2) < len(open) {
			i := random.IntN(len(open))
			c := open[i]
			open = slices.Delete(open, i, i+1)
			c.end = now
			result := ""
			if !slices.Contains(r.writes, c) {
				result = r.writes[max(0, len(r.writes)-1-random.IntN(3))].value
				c.value = result
				r.reads = append(r.reads, c)
			}
			h = h.Return(model.ID(c.begin), result)
			continue
		}
		c := &call{begin: now, end: never}
		if random.IntN(2) == 0 {
			h = h.Invoke(model.ID(now), linear.Read[string]())
			open = append(open, c)
			continue
		}
		if random.IntN(3) > 0 {
			c.value = fmt.Sprint("v", now)
		}
		h = h.Invoke(model.ID(now), linear.Write(c.value))
		r.writes = append(r.writes, c)
		if random.IntN(2) == 0 {
			open = append(open, c)
		}
	}
	return r, h
}

func TestManyUnknownOutcomesAreDecided(t *testing.T) {
	r := newRegister("x")
	for i := 1; i < 100; i += 2 {
		r.writes = append(r.writes, &call{value: fmt.Sprint("v", i), begin: i, end: never}, &call{begin: i + 1, end: never})
	}
	for i, value := range []string{"v1", "", "v3", "v1", "v5"} {
		r.reads = append(r.reads, &call{value: value, begin: 200 + 2*i, end: 201 + 2*i})
	}
	const want = "get(x) returns v1 after another get has returned v3, and no order of the calls explains that"
	if err := r.checkOrder(); fmt.Sprint(err) != want {
		t.Errorf("checkOrder returns %v", err)
	}
}
