package queue

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const source = "Arakoon, user functions: the queue"

const labels = `
Labels: [ab] is the queue; then what the producer has still to push; then what
the consumer has done, with ? while it waits for a value and ! while it waits
for the value to be deleted.`

const doc = `Arakoon keeps keys and values on many nodes. Its users may add functions that
every node executes, each as a transaction. One of their first was a queue: pop
gives the first value and deletes it. Each call is atomic, and the nodes agree
on the order of calls. What can go wrong?

Agent 1 is the store, agent 2 pushes values, agent 3 pops them and does what is
to be done. Its process may die once: it forgets what it waits for, not what it
has done.

The value that was popped is deleted when its answer is sent. If the consumer
dies before the answer arrives, nobody has it any more. queue-peek caulks it.
` + labels

const docPeek = `The queue caulked: the consumer peeks at the first value, does what is to be
done, and acknowledges it by its ID; then the store deletes it. A consumer that
died peeks again. It may get what it has done already, and knows it by the ID.
An acknowledgement can be sent again: the store deletes nothing but the value
of that ID, and answers all the same.

For this an ID must never come back. So the counters go on when the queue is
empty, where Arakoon's begin anew; queue-reset has that bug.
` + labels

const docReset = `queue-peek with Arakoon's counters: when the queue is empty, they begin anew.
Then an ID comes back for another value. An acknowledgement that was sent again
deletes it; and the consumer, who knows that ID, takes it for done.
` + labels

// Algorithms lists the original queue, its fix, and the fix with another bug.
func Algorithms() []model.Algorithm {
	pop := model.Algorithm{
		Name:    "queue",
		Summary: "a queue on a replicated store: what is popped is lost with its reader",
		Doc:     doc,
		Twins:   []string{"queue-peek"},
		Bug:     "pop deletes the value that it returns: the value is lost if the client crashes before it reads the answer",
		Make:    system(server{resets: true}, model.Of(popper{}), Pop{}, Popped{}),
	}
	peek := model.Algorithm{
		Name:    "queue-peek",
		Summary: "the queue with values that are read first, and deleted by their ID",
		Doc:     docPeek,
		Twins:   []string{"queue", "queue-reset"},
		Make:    system(server{}, model.Of(peeker{}), Peek{}, Peeked{}, Ack{}, Acked{}),
	}
	reset := model.Algorithm{
		Name:    "queue-reset",
		Summary: "queue-peek whose IDs begin anew when the queue is empty",
		Doc:     docReset,
		Twins:   []string{"queue-peek"},
		Bug:     "an ID is used again: a new value is taken for one that was processed, and is deleted",
		Make:    system(server{resets: true}, model.Of(peeker{}), Peek{}, Peeked{}, Ack{}, Acked{}),
	}
	all := []model.Algorithm{pop, peek, reset}
	for i := range all {
		all[i].Source = source
		all[i].Params = []model.Param{{Name: "values", Doc: "values that are pushed", Default: 2, Min: 1, Max: 5}}
	}
	return all
}

// system returns a system with this client and these kinds of messages.
func system(s server, client model.Node, bodies ...any) func(model.Config) model.System {
	return func(c model.Config) model.System {
		var items []string
		for i := range c.Params["values"] {
			items = append(items, string(rune('a'+i)))
		}
		budgets := map[model.Budget]int{model.Restarts: 1}
		if slices.ContainsFunc(client.Actions(), func(a model.NodeAction) bool { return a.Kind == model.Timer }) {
			budgets[model.Timeouts] = 1
		}
		return model.System{
			Agents:  []model.Node{model.Named("store", model.Of(s)), model.Named("producer", model.Of(pusher{items})), model.Named("consumer", client)},
			Restart: []model.ID{consumer},
			Budgets: budgets,
			Properties: []model.Property{
				notLost(items),
				onceEach(items),
				model.Sometimes("all values are processed", allDone(items)),
				model.Eventually("all values are eventually processed", allDone(items)),
			},
			Bodies: append([]any{Push{}, Pushed{}}, bodies...),
		}
	}
}

// onceEach requires that no value is processed twice.
func onceEach(items []string) model.Property {
	p := model.Always("no value is processed twice", func(v model.View) error {
		done := model.StateOf[Client](v, consumer).Done
		for _, item := range items {
			if i := slices.Index(done, item); i >= 0 && slices.Contains(done[i+1:], item) {
				return fmt.Errorf("value %q was processed twice", item)
			}
		}
		return nil
	})
	p.Doc = "every value is processed at most once"
	return p
}

func allDone(items []string) func(v model.View) bool {
	return func(v model.View) bool { return len(model.StateOf[Client](v, consumer).Done) == len(items) }
}
