package cases

import (
	"context"
	"fmt"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// writer returns a job that stores a row: before it returns, or in the background.
func writer(rows service.Table[string, int], waits bool) service.Job[none] {
	return job("write", func(ctx context.Context) error {
		if waits {
			return rows.Put(ctx, "k", 1)
		}
		go rows.Put(context.WithoutCancel(ctx), "k", 1)
		return nil
	})
}

func TestReadAfterWrite(t *testing.T) {
	twins(t, "no response is rejected", func(fixed bool) plain {
		rows := service.NewTable("rows", map[string]int{"k": 0})
		read := job("read", func(ctx context.Context) error {
			n, err := rows.Get(ctx, "k")
			if err == nil && n != 1 {
				return fmt.Errorf("GET k: %w", service.Reject("%d is stale", n))
			}
			return err
		})
		read.After = []string{"write"}
		return plain{Fakes: fakes{rows}, Jobs: jobs{writer(rows, fixed), read}}
	})
}

// A job waits for all jobs with a name, and does not start if one of them fails or is lost.
func TestAfterNeedsSuccessOfAll(t *testing.T) {
	votes := service.NewExternal[int]("votes")
	closed := service.NewTable("closed", map[string]bool{})
	vote := request("vote", func(ctx context.Context) error {
		_, err := votes.Request(ctx, "Vote", "", 1)
		return err
	})
	vote.Times = 2
	finish := job("close", func(ctx context.Context) error { return closed.Put(ctx, "poll", true) })
	finish.After = []string{"vote"}
	holds(t, plain{
		Fakes:      fakes{votes, closed},
		Jobs:       jobs{vote, finish},
		Properties: always("all have voted", func(v model.View) bool { return !closed.In(v)["poll"] || len(votes.In(v).Done) == 2 }),
	})
}

func TestAcknowledgedIsStored(t *testing.T) {
	twins(t, "stored", func(fixed bool) plain {
		rows := service.NewTable("rows", map[string]int{})
		return plain{
			Fakes:      fakes{rows},
			Jobs:       jobs{writer(rows, fixed)},
			Properties: always("stored", func(v model.View) bool { return !service.ResultOf(v, "write").OK() || rows.In(v)["k"] == 1 }),
		}
	})
}

func TestFailedJobCanHaveEffect(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	write := writer(rows, true)
	write.NoRetry = true
	expect(t, "not stored", plain{
		Fakes:      fakes{rows},
		Jobs:       jobs{write},
		Properties: atEnd("not stored", func(v model.View) bool { return service.ResultOf(v, "write").Err == nil || len(rows.In(v)) == 0 }),
	})
}

// Two customers draw tickets. The broken version reads the number again after it has raised it.
func TestResponsesDiffer(t *testing.T) {
	twins(t, "unique", func(fixed bool) plain {
		tickets := service.NewTable("tickets", map[string]int{"last": 0})
		draw := job("draw", func(ctx context.Context) error {
			n, err := tickets.Update(ctx, "last", func(n *int) error {
				*n++
				return nil
			})
			if err == nil && !fixed {
				n, err = tickets.Get(ctx, "last")
			}
			service.Respond(ctx, n)
			return err
		})
		draw.Times = 2
		return plain{
			Fakes: fakes{tickets},
			Jobs:  jobs{draw},
			Properties: atEnd("unique", func(v model.View) bool {
				return service.ResultOf(v, "draw #1").Response != service.ResultOf(v, "draw #2").Response
			}),
		}
	})
}

// A read begins only after a write was acknowledged, and must see it. A fake stands in for the client.
func TestFakeAsClient(t *testing.T) {
	twins(t, "no panic", func(fixed bool) plain {
		rows := service.NewTable("rows", map[string]int{"k": 0})
		client := service.NewFake("client", false)
		write := func(ctx context.Context) error {
			if !fixed {
				go rows.Put(context.WithoutCancel(ctx), "k", 1)
			} else if err := rows.Put(ctx, "k", 1); err != nil {
				return err
			}
			return service.Do(ctx, client, "Acknowledged", func(done *bool) error {
				*done = true
				return nil
			})
		}
		read := func(ctx context.Context) error {
			if err := service.Do(ctx, client, "Await", func(done *bool) error {
				if !*done {
					return service.ErrWait
				}
				return nil
			}); err != nil {
				return err
			}
			n, err := rows.Get(ctx, "k")
			if err == nil && n != 1 {
				panic("an acknowledged write is not there")
			}
			return err
		}
		return plain{Fakes: fakes{rows, client}, Jobs: jobs{job("write", write), job("read", read)}}
	})
}

// A counter hands out numbers. A fake records calls and returns, and porcupine checks them.
func TestLinearizable(t *testing.T) {
	counter := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(s, _, out any) (bool, any) { return out == s.(int)+1, s.(int) + 1 },
	}
	twins(t, "linearizable", func(fixed bool) plain {
		rows := service.NewTable("rows", map[string]int{"n": 0})
		history := service.NewExternal[porcupine.Event]("history")
		next := func(id int) service.Job[none] {
			return request(fmt.Sprint("client ", id), func(ctx context.Context) (err error) {
				history.Request(ctx, "Call", "", porcupine.Event{Kind: porcupine.CallEvent, Id: id})
				var n int
				if fixed {
					n, err = rows.Update(ctx, "n", func(n *int) error {
						*n++
						return nil
					})
				} else {
					n, err = rows.Get(ctx, "n")
					if err != nil {
						return err
					}
					n++
					err = rows.Put(ctx, "n", n)
				}
				history.Request(ctx, "Return", "", porcupine.Event{Kind: porcupine.ReturnEvent, Id: id, Value: n})
				return err
			})
		}
		return plain{
			Fakes:      fakes{rows, history},
			Jobs:       jobs{next(0), next(1)},
			Faults:     &service.Faults{},
			Properties: atEnd("linearizable", func(v model.View) bool { return porcupine.CheckEvents(counter, history.In(v).Done) }),
		}
	})
}

// The data never changes, so the end looks like the start to a search that does not know yet that results are read.
func TestAPropertyCanRelyOnAResultAtTheEnd(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{"a": 7})
	holds(t, plain{
		Fakes:  fakes{rows},
		Faults: &service.Faults{},
		Jobs: jobs{job("read", func(ctx context.Context) error {
			n, err := rows.Get(ctx, "a")
			service.Respond(ctx, n)
			return err
		})},
		Properties: atEnd("seven", func(v model.View) bool { return service.ResultOf(v, "read").Response.(int) == 7 }),
	})
}
