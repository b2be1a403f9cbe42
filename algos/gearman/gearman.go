// Package gearman is the Gearman replicator for Drizzle. A plugin in a database wraps each
// transaction in a job. A job server assigns the job to a worker, which applies it to
// another database. If the worker crashes, the job is assigned again.
//
// A job queue runs each job at least once, in any order. A database needs each transaction
// exactly once, and in order.
package gearman

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// Message is sent between plugin, job servers, workers, and the other database.
type Message = model.Message[Body]

// Body is the content of a message. Transactions are numbered 1, 2, 3 in the order
// in which they were committed.
type Body interface{ body() }

type (
	Submit  struct{ Tx int } // plugin to job server
	Hello   struct{}         // worker to job servers: it has started, and has no jobs
	Job     struct{ Tx int } // job server to worker
	Apply   struct{ Tx int } // worker to database
	Applied struct{ Tx int } // and the answer
	Result  struct{ Tx int } // worker to job server: done
)

func (Submit) body()  {}
func (Hello) body()   {}
func (Job) body()     {}
func (Apply) body()   {}
func (Applied) body() {}
func (Result) body()  {}

// Detail is the transaction.
func (b Submit) Detail() string { return fmt.Sprint(b.Tx) }

// Detail is the transaction.
func (b Job) Detail() string { return fmt.Sprint(b.Tx) }

// Detail is the transaction.
func (b Apply) Detail() string { return fmt.Sprint(b.Tx) }

// Detail is the transaction.
func (b Applied) Detail() string { return fmt.Sprint(b.Tx) }

// Detail is the transaction.
func (b Result) Detail() string { return fmt.Sprint(b.Tx) }

// Population assigns the IDs: the plugin is agent 1, followed by the job servers, the
// workers and the database.
type Population struct {
	Servers, Workers []model.ID
	Database         model.ID
}

// Plugin is the state of the replicator in the first database: the number of transactions
// that it has committed and submitted. It uses the job servers in turn.
type Plugin int

type plugin struct {
	Population
	transactions int
}

func (plugin) Fresh(model.ID, []model.ID, int) (Plugin, []Message) { return 0, nil }
func (plugin) Receive(p Plugin, _ Message) (Plugin, []Message)     { return p, nil }
func (plugin) Label(p Plugin) string                               { return fmt.Sprintf("%d ", int(p)) }
func (g plugin) Actions() []model.Action[Plugin, Body] {
	return []model.Action[Plugin, Body]{{Name: "commit", Kind: model.Input, Fair: true, Do: func(p Plugin) (Plugin, []Message, bool) {
		to := g.Servers[int(p)%len(g.Servers)]
		return p + 1, []Message{{To: to, Body: Submit{int(p) + 1}}}, int(p) < g.transactions
	}}}
}

// Jobs is the state of a job server.
type Jobs struct {
	Queue []int            // jobs that are not assigned
	Free  []model.ID       // idle workers, the longest idle first
	Doing map[model.ID]int // the job of each busy worker
}

type jobServer struct{}

func (jobServer) Fresh(model.ID, []model.ID, int) (Jobs, []Message) {
	return Jobs{Doing: map[model.ID]int{}}, nil
}

func (jobServer) Receive(j Jobs, m Message) (Jobs, []Message) {
	doing := maps.Clone(j.Doing)
	j.Doing = doing
	switch b := m.Body.(type) {
	case Submit:
		j.Queue = append(slices.Clone(j.Queue), b.Tx)
	case Hello: // the worker has lost its job, if it had one
		if tx, wasBusy := doing[m.From]; wasBusy {
			j.Queue = slices.Insert(slices.Clone(j.Queue), 0, tx)
		}
		j.free(m.From)
	case Result:
		if doing[m.From] == b.Tx {
			j.free(m.From)
		}
	}
	var sent []Message
	for len(j.Queue) > 0 && len(j.Free) > 0 {
		tx, worker := j.Queue[0], j.Free[0]
		j.Queue, j.Free = j.Queue[1:], j.Free[1:]
		doing[worker] = tx
		sent = append(sent, Message{To: worker, Body: Job{tx}})
	}
	return j, sent
}

func (j *Jobs) free(worker model.ID) {
	delete(j.Doing, worker)
	if !slices.Contains(j.Free, worker) {
		j.Free = append(slices.Clone(j.Free), worker)
	}
}

// Label is the waiting jobs, and the number of running ones.
func (jobServer) Label(j Jobs) string { return fmt.Sprintf("%v%d ", j.Queue, len(j.Doing)) }

// Work is the state of a worker: its unfinished jobs, starting with the current one.
type Work struct{ Given []Given }

// Given is a job, and the server that has assigned it.
type Given struct {
	Tx   int
	From model.ID
}

type worker struct{ Population }

func (w worker) Fresh(model.ID, []model.ID, int) (Work, []Message) {
	return Work{}, model.ToAll[Body](w.Servers, Hello{})
}

func (w worker) Receive(s Work, m Message) (Work, []Message) {
	switch b := m.Body.(type) {
	case Job:
		s.Given = append(slices.Clone(s.Given), Given{b.Tx, m.From})
		if len(s.Given) == 1 {
			return s, []Message{{To: w.Database, Body: Apply(b)}}
		}
	case Applied:
		if len(s.Given) == 0 || s.Given[0].Tx != b.Tx {
			return s, nil // the job is from before a restart
		}
		sent := []Message{{To: s.Given[0].From, Body: Result(b)}}
		if s.Given = s.Given[1:]; len(s.Given) > 0 {
			sent = append(sent, Message{To: w.Database, Body: Apply{s.Given[0].Tx}})
		}
		return s, sent
	}
	return s, nil
}

// Label is the current job, or a dot if the worker is idle.
func (worker) Label(s Work) string {
	if len(s.Given) == 0 {
		return "."
	}
	return fmt.Sprint(s.Given[0].Tx)
}

// Variant selects the precautions of the second database. The correct algorithm has both.
type Variant struct {
	Order bool // a transaction that arrives early waits for its turn
	Once  bool // no transaction is applied twice
}

// Copy is the state of the second database: the transactions that were applied,
// in order, and those that wait for their turn, ascending.
type Copy struct{ Log, Early []int }

type database struct{ Variant }

func (database) Fresh(model.ID, []model.ID, int) (Copy, []Message) { return Copy{}, nil }

func (d database) Receive(c Copy, m Message) (Copy, []Message) {
	b, ok := m.Body.(Apply)
	if !ok {
		return c, nil
	}
	answer := []Message{{To: m.From, Body: Applied(b)}}
	switch {
	case d.Once && (slices.Contains(c.Log, b.Tx) || slices.Contains(c.Early, b.Tx)):
		return c, answer
	case !d.Order:
		c.Log = append(slices.Clone(c.Log), b.Tx)
		return c, answer
	}
	c.Early = append(slices.Clone(c.Early), b.Tx)
	slices.Sort(c.Early)
	for len(c.Early) > 0 && c.Early[0] == len(c.Log)+1 {
		c.Log, c.Early = append(slices.Clone(c.Log), c.Early[0]), c.Early[1:]
	}
	return c, answer
}

// Label is the transactions, in the order in which they were applied.
func (database) Label(c Copy) string {
	return " " + strings.Trim(strings.ReplaceAll(fmt.Sprint(c.Log), " ", ""), "[]")
}
