package group

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/deadline"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Host is the first process of a search.
type Host struct {
	link    *link
	options Options
	members int    // in all
	epoch   uint32 // the number of the last search

	mu       sync.Mutex
	visitors []visitor // in order of arrival
}

// visitor is a process that has announced itself, and has not left. It repeats that while it waits for a search.
type visitor struct {
	hello
	heard time.Time
}

// Listen connects to the server, and returns the host of a search with this number of processes, including the host.
func Listen(processes int, o Options) (*Host, error) {
	l, err := connect(o)
	if err != nil {
		return nil, err
	}
	// Processes must not confuse the searches of this host with the searches of another, which can begin in the same second.
	epoch := rand.Uint32N(1 << 31)
	h := &Host{link: l, options: o, members: processes, epoch: epoch}
	if err := l.subscribe("host", h.receive); err != nil {
		l.close()
		return nil, err
	}
	return h, nil
}

// Close ends all other processes, except for processes that another search with the same secret can need.
func (h *Host) Close() {
	// The order can be lost while the connections close, so it is repeated until all have left. Those that
	// do not receive it end later by themselves.
	for began := time.Now(); h.endOthers() && time.Since(began) < time.Second; {
		time.Sleep(20 * time.Millisecond)
	}
	h.link.close()
}

// endOthers sends the order to end. It returns false if no other process is left.
func (h *Host) endOthers() (left bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, v := range h.visitors {
		_ = h.send(v.ID, order{End: true})
	}
	return len(h.visitors) > 0
}

func (h *Host) send(id string, o order) error {
	o.Host = h.link.id
	return h.link.sendJSON("order."+id, o)
}

// receive handles the message of a process that is ready.
func (h *Host) receive(data []byte) {
	var v hello
	if json.Unmarshal(data, &v) != nil || v.ID == "" {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	same := func(w visitor) bool { return w.ID == v.ID }
	var reply order
	switch i := slices.IndexFunc(h.visitors, same); {
	case v.Leaves:
		h.visitors = slices.DeleteFunc(h.visitors, same)
		return
	case v.Program != h.link.program:
		reply.Refused = "this program differs from the one that runs the search: copy that file to all machines"
	case i < 0:
		h.visitors = append(h.visitors, visitor{v, time.Now()})
	default:
		h.visitors[i] = visitor{v, time.Now()}
	}
	_ = h.send(v.ID, reply) // the process asks again
}

// ready returns the processes that have announced themselves since a time, and still do.
func (h *Host) ready(since time.Time) []visitor {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.visitors), func(v visitor) bool { return v.heard.Before(since) || time.Since(v.heard) > lease })
}

// Explore is explorer.Explore with all processes. It waits until they have joined. Without
// o.Checkpoint, it uses a temporary file. If a process is lost, the search continues from there as soon as another one has joined.
// That wait counts for o.MaxTime. If the limit or the context ends it, a note in the report says which states it covers.
func (h *Host) Explore(ctx context.Context, sys model.System, o explorer.Options) (*explorer.Report, error) {
	if trace.SettingOf(&sys).From != "" {
		return nil, errors.New("a search that starts from a trace can only use one process")
	}
	temporary := o.Checkpoint == ""
	if temporary {
		f, err := os.CreateTemp("", "caulk-*.checkpoint")
		if err != nil {
			return nil, err
		}
		f.Close()
		defer os.Remove(f.Name())
		o.Checkpoint = f.Name()
	}
	r, err := h.attempts(ctx, sys, o)
	if temporary && errors.As(err, new(*explorer.CheckpointError)) {
		err = nil
	}
	if r != nil {
		showTimeLimit(r, o.MaxTime)
	}
	return r, err
}

// attempts explores the system, and begins another attempt whenever a process is lost.
func (h *Host) attempts(ctx context.Context, sys model.System, o explorer.Options) (*explorer.Report, error) {
	ids, err := h.assemble(ctx)
	if err != nil {
		return nil, err
	}
	limited := ctx // also done at the time limit
	if o.MaxTime > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, o.MaxTime)
		defer cancel()
	}
	began, allowed := time.Now(), o.MaxTime
	const tries = 10 // number of consecutive losses without a new checkpoint before the search gives up
	saved := modified(o.Checkpoint)
	for try := 1; ; try++ {
		r, err := h.explore(ctx, limited, sys, order{Members: ids, Setting: trace.SettingOf(&sys), Options: o})
		if !errors.As(err, new(*lostError)) && !errors.Is(err, context.Canceled) {
			return r, err
		}
		if now := modified(o.Checkpoint); !now.Equal(saved) {
			saved, try, o.Resume = now, 1, o.Checkpoint
		}
		if limited.Err() != nil {
			break
		}
		if try == tries {
			return nil, fmt.Errorf("%w, after %d attempts from the same checkpoint", err, tries)
		}
		h.logLoss(err, o.Resume != "")
		ids, err = h.assemble(limited)
		if limited.Err() != nil {
			break
		}
		if err != nil {
			return nil, err
		}
		if allowed > 0 {
			o.MaxTime = max(1, allowed-time.Since(began))
		}
	}
	if ctx.Err() != nil {
		return reportAlone(sys, o, explorer.Bound{Name: explorer.BoundInterrupted, IsDeadline: deadline.HasEnded(ctx)}, maxAlone)
	}
	return reportAlone(sys, o, explorer.Bound{Name: explorer.BoundTime}, maxAlone)
}

func (h *Host) logLoss(loss error, resumes bool) {
	from := "the start"
	if resumes {
		from = "the last checkpoint"
	}
	h.options.log(fmt.Sprintf("%s; the search continues from %s, as soon as enough machines have joined", loss, from))
}

// showTimeLimit makes a report show the limit that the user wanted, not what was left of it for the last attempt.
func showTimeLimit(r *explorer.Report, limit time.Duration) {
	for i := range r.Bounds {
		if r.Bounds[i].Name == explorer.BoundTime {
			r.Bounds[i].Limit = limit.Seconds()
		}
	}
}

func modified(file string) time.Time {
	info, err := os.Stat(file)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// explore makes one attempt to explore the system with all processes. limited is done when the
// search should end.
func (h *Host) explore(ctx, limited context.Context, sys model.System, o order) (*explorer.Report, error) {
	h.epoch++
	o.Epoch = h.epoch
	for _, id := range o.Members[1:] {
		err := h.send(id, o)
		if errors.Is(err, nats.ErrMaxPayload) {
			return nil, fmt.Errorf("the setting of the search does not fit into a message of %d bytes: raise max_payload of the NATS server", h.link.conn.MaxPayload())
		}
		if err != nil {
			return nil, &lostError{err.Error()}
		}
	}
	m := newMember(h.link, h.epoch, o.Members)
	defer context.AfterFunc(limited, m.hurry)()
	var r *explorer.Report
	err := m.begin(ctx)
	if err == nil {
		o.Options.Group = m
		r, err = explorer.Explore(ctx, sys, o.Options)
	}
	m.leave(err)
	return r, err
}

// assemble waits until enough processes are ready, and returns the IDs of all members.
func (h *Host) assemble(ctx context.Context) ([]string, error) {
	began := time.Now() // the members of the last search must announce themselves again
	for joined := 0; ; {
		if err := h.link.failure(); err != nil {
			return nil, err
		}
		ids := append([]string{h.link.id}, h.reserve(h.ready(began))...)
		if len(ids) != joined+1 {
			joined = len(ids) - 1
			h.options.log(fmt.Sprintf("%d of %d machines are ready", len(ids), h.members))
		}
		if len(ids) == h.members {
			return ids, nil
		}
		select {
		case <-ctx.Done():
			return nil, &interruptedError{deadline.Stopped(ctx), ctx.Err()}
		case <-time.After(helloEvery / 4):
		}
	}
}

// reserve asks as many processes as the search needs to work for no other host. It returns the IDs of
// the processes that have agreed. A reservation expires unless it is repeated.
func (h *Host) reserve(ready []visitor) (agreed []string) {
	wanted, agreed := choose(ready, h.link.id, max(0, h.members-1))
	for _, id := range wanted {
		_ = h.send(id, order{Reserves: true}) // assemble repeats it
	}
	return agreed
}

// choose returns the processes that a host asks for, up to a number, and which of them it already has.
func choose(ready []visitor, host string, needed int) (wanted, agreed []string) {
	var free []string
	hasRival := false
	for _, v := range ready {
		switch v.Host {
		case host:
			agreed = append(agreed, v.ID)
		case "":
			free = append(free, v.ID)
		default:
			hasRival = hasRival || v.Host < host
		}
	}
	wanted = slices.Concat(agreed, free)
	if hasRival && len(wanted) < needed { // two hosts could wait for each other's processes, so the higher ID gives way
		return nil, nil
	}
	return wanted[:min(len(wanted), needed)], agreed[:min(len(agreed), needed)]
}
