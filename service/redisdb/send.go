package redisdb

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb/internal/engine"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// request is one atomic step of the server: a command, a script or a transaction.
type request engine.Request

// pipeline is requests that a client has sent together.
type pipeline []request

// result is the answer to a request.
type result struct {
	reply    resp.Value
	versions map[engine.Name]int // after WATCH
	retry    []string            // the command to try again, if it blocks
}

// progress is the part of a pipeline that the server has executed.
type progress struct {
	replies  []resp.Value
	conflict bool
}

func (q request) name() string {
	if q.Multi {
		return "MULTI"
	}
	return q.Commands[0][0]
}

func (q request) timeout() (timeout time.Duration, blocks bool) {
	if q.Multi {
		return 0, false
	}
	return engine.Timeout(q.Commands[0])
}

// standsAlone reports whether the connection needs the result before it goes on with the next command.
func (q request) standsAlone() bool {
	_, blocks := q.timeout()
	return blocks || q.name() == "WATCH"
}

// changesData reports whether a request writes, or publishes.
func (q request) changesData() bool {
	return q.writes() || slices.ContainsFunc(q.Commands, func(args []string) bool { return args[0] == "PUBLISH" })
}

func (q request) writes() bool {
	return q.name() == "WATCH" || slices.ContainsFunc(q.Commands, func(args []string) bool { return !engine.IsReadOnly(args[0]) })
}

// execute performs a request. It returns ErrConflict beside the result if a WATCH aborts it.
func (s *shared) execute(d *Data, q request, now service.Clock) (r result, err error) {
	if q.name() == "WATCH" {
		r = result{reply: resp.OK(), versions: map[engine.Name]int{}}
		for _, key := range q.Commands[0][1:] {
			name := engine.Name{DB: q.DB, Key: key}
			r.versions[name] = d.content.Watch(name)
		}
		return r, nil
	}
	r.reply, err = s.engine.Run(&d.content, engine.Request(q), inMilliseconds(now))
	_, blocks := q.timeout()
	switch {
	case err != nil:
		return r, fmt.Errorf("%w: see docs/services/redis.md", err)
	case r.reply.Nil && q.Multi:
		return r, aborted
	case r.reply.Nil && blocks:
		r.retry = d.content.Pin(q.DB, q.Commands[0])
	}
	return r, nil
}

// send sends requests, and passes on each reply when it arrives; also those that break off.
func (c *conn) send(ctx context.Context, requests pipeline, receive func(resp.Value)) error {
	var state rejection
	// If a call fails, the requests after it can still reach the server. That matters only if they write.
	if len(requests) > 1 && slices.ContainsFunc(requests[1:], request.writes) {
		replies, err := c.sendPipeline(ctx, requests)
		if !errors.As(err, &state) {
			for _, reply := range replies {
				receive(reply)
			}
			return err
		}
	}
	for _, q := range requests {
		if state != "" && state.rejects(q) {
			receive(state.reply(q))
			continue
		}
		reply, err := c.sendOne(ctx, q)
		if err == nil || errors.Is(err, errBreaksOff) {
			receive(reply)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *conn) sendOne(ctx context.Context, q request) (resp.Value, error) {
	r, err := c.db.call(ctx, q)
	if r.retry != nil && err == nil {
		q.Commands = [][]string{r.retry}
		r, err = c.db.block(ctx, q)
	}
	if state, ok := errors.AsType[rejection](err); ok {
		return state.reply(q), nil
	}
	if r.versions != nil {
		c.watch(r.versions)
	}
	return r.reply, err
}

func (db *DB) call(ctx context.Context, q request) (result, error) {
	s := db.shared
	do := func(d *Data, now service.Clock) (result, error) { return s.execute(d, q, now) }
	return withoutConflict(service.Command[Data, result]{Name: q.name(), Args: []any{q}, ReadOnly: !q.changesData(), Do: do}.Send(ctx, db.Fake))
}

// withoutConflict drops ErrConflict, which the client learns from the reply.
func withoutConflict[A any](answer A, err error) (A, error) {
	if errors.Is(err, service.ErrConflict) {
		err = nil
	}
	return answer, err
}

// sendPipeline makes one call with a step for each request. So other clients can come between them, and all
// that remain can arrive after the client has given up.
func (c *conn) sendPipeline(ctx context.Context, requests pipeline) ([]resp.Value, error) {
	if c.name == "" {
		c.name = fmt.Sprint(c.db.Caller(ctx), "#", c.process.named.Add(1))
	}
	s, name := c.db.shared, c.name
	do := func(d *Data, now service.Clock) (progress, error) {
		p := d.pipelines[name]
		r, err := s.execute(d, requests[len(p.replies)], now)
		if errors.Is(err, service.ErrConflict) {
			p.conflict = true
		} else if err != nil {
			return p, err
		}
		p.replies = append(p.replies, r.reply)
		if len(p.replies) < len(requests) {
			d.pipelines[name] = p
			return progress{}, fmt.Errorf("%w: %d of %d are done: %v", service.ErrContinue, len(p.replies), len(requests), p)
		}
		delete(d.pipelines, name)
		if p.conflict {
			return p, conflict(fmt.Sprintf("%v; %s", p, aborted))
		}
		return p, nil
	}
	args := []any{namedPipeline{name, requests}}
	p, err := withoutConflict(service.Command[Data, progress]{Name: "pipeline", Args: args, Do: do}.Send(ctx, c.db.Fake))
	return p.replies, err
}

// namedPipeline is the argument of a call. Paths do not show the name.
type namedPipeline struct {
	connection string
	pipeline
}

// block repeats a blocking command that has found nothing, until it finds something or its time is up.
//
// The wait is a call that changes nothing, so it is harmless to abandon it when the time is up. That Redis
// serves a blocked client at once is one of the orders that this allows; in the others, the command has been
// delayed on its way to the server.
func (db *DB) block(ctx context.Context, q request) (result, error) {
	timeout, _ := q.timeout()
	end := time.Now().Add(timeout)
	isOver := func() bool { return timeout > 0 && !time.Now().Before(end) }
	waiting := ctx
	if timeout > 0 {
		var cancel func()
		waiting, cancel = context.WithDeadline(ctx, end)
		defer cancel()
	}
	for {
		err := db.wait(waiting, q)
		if errors.Is(err, service.ErrWait) { // outside of a search
			time.Sleep(time.Millisecond)
			err = ctx.Err()
		}
		if err != nil && !(errors.Is(err, context.DeadlineExceeded) && isOver()) {
			return result{}, err
		}
		r, err := db.call(ctx, q)
		if err != nil || r.retry == nil || isOver() {
			return r, err
		}
	}
}

// blocked is the argument of a wait, which has no reply that could be an error.
type blocked struct{ request }

// wait returns when a blocking command would find something.
func (db *DB) wait(ctx context.Context, q request) error {
	s := db.shared
	do := func(d *Data, _ service.Clock) (struct{}, error) {
		scratch := engine.Data{Keys: maps.Clone(d.content.Keys)}
		reply, err := s.engine.Run(&scratch, engine.Request(q), func() int64 { return 0 })
		if reply.Nil {
			err = service.ErrWait
		}
		return struct{}{}, err
	}
	_, err := service.Command[Data, struct{}]{Name: "waits in " + q.name(), Args: []any{blocked{q}}, ReadOnly: true, Do: do}.Send(ctx, db.Fake)
	return err
}

// refuse ends a search with a reason.
func (db *DB) refuse(ctx context.Context, reason string) error {
	do := func(*Data, service.Clock) (struct{}, error) { return struct{}{}, errors.New(reason) }
	_, err := service.Command[Data, struct{}]{Name: "connect", Do: do}.Send(ctx, db.Fake)
	return err
}
