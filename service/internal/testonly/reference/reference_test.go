package reference

import (
	"context"
	"slices"
	"testing"
	"time"
)

var usual = Assumptions{Settle: 25 * time.Hour, Forever: 31 * 25 * time.Hour, ExtraTries: 2, Timeout: time.Minute}

// increments is a service that reads a cell, and then adds one to it or overwrites it.
func increments(atomic bool) func(context.Context, Fakes) Service {
	return func(_ context.Context, fakes Fakes) Service {
		return func(ctx context.Context, _ int) (int, error) {
			old, err := fakes.Call(ctx, Request{Do: func(cell *int) (int, error) { return *cell, nil }})
			if err != nil {
				return 0, err
			}
			return fakes.Call(ctx, Request{Do: func(cell *int) (int, error) {
				if !atomic {
					*cell = old
				}
				*cell++
				return 0, nil
			}})
		}
	}
}

// explore runs all executions in which time passes as far as it can. It returns their number, and the cell at their ends.
func explore(t *testing.T, test Test) (executions int, ends []int) {
	for paths := [][]Move{nil}; len(paths) > 0; executions++ {
		path := paths[len(paths)-1]
		paths = paths[:len(paths)-1]
		Execute(t, test, usual, func(x *Execution) {
			for i := 0; len(x.Moves()) > 0; i++ {
				if i == len(path) {
					for _, other := range x.Moves()[1:] {
						paths = append(paths, append(slices.Clip(path), other))
					}
					path = append(path, x.Moves()[0])
				}
				x.Make(path[i], Span{Length: usual.Settle})
				if s := x.Status(); s.IsEnd {
					ends = append(ends, s.Cells[0].Value)
				}
			}
		})
	}
	slices.Sort(ends)
	return executions, slices.Compact(ends)
}

func TestEnds(t *testing.T) {
	for _, c := range []struct {
		name   string
		atomic bool
		job    Job
		faults Faults
		want   []int
	}{
		{"no fault", true, Job{Times: 1}, Faults{}, []int{1}},
		{"a lost update", false, Job{Times: 2}, Faults{}, []int{1, 2}},
		{"at least once", true, Job{Times: 1}, Faults{Timeouts: 1}, []int{1, 2}},
		{"at most once", true, Job{Times: 1, NoRetry: true}, Faults{Crashes: 1}, []int{0, 1}},
	} {
		if _, got := explore(t, Test{New: increments(c.atomic), Jobs: []Job{c.job}, Faults: c.faults}); !slices.Equal(got, c.want) {
			t.Errorf("%s: ends %v, want %v", c.name, got, c.want)
		}
	}
}

// Two jobs of six steps have 12!/(6! 6!) orders.
func TestEveryOrderIsPossible(t *testing.T) {
	const orders = 924
	if got, _ := explore(t, Test{New: increments(true), Jobs: []Job{{Times: 2}}}); got != orders {
		t.Errorf("%d executions, want %d", got, orders)
	}
}
