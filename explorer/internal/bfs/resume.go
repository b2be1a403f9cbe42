package bfs

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/checkpoint"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/sys/deadline"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/model"
)

// CannotResume returns the error for a checkpoint that cannot be resumed.
func CannotResume(name string, err error) error {
	if bare := wholefile.Bare(err); bare != err {
		return fmt.Errorf("cannot read %s: %w", name, bare)
	}
	return fmt.Errorf("cannot resume %s: %w", name, err)
}

// ErrOutdated means that a checkpoint belongs to this search, but that an earlier version of caulk has
// written it, and its states cannot be used. The search must start again, with a new table.
var ErrOutdated = errors.New("an earlier version of caulk has written it")

// ErrReduced means that a checkpoint is of a reduced search, and the options forbid that.
var ErrReduced = errors.New("it was written by a reduced search: do not add --reduce none or --cover")

var errChanged = errors.New("the algorithm has changed since it was written")

// Gap is the value of the panic if the states of a search are not those that its moves lead to. In a
// resumed search, a changed boundary or assumption can cause this.
type Gap string

// resume returns a space with the states of a checkpoint.
func (b *base) resume() (s *space, err error) {
	name := b.Options.Checkpoint.Resume
	defer func() {
		if canceled := b.Ctx.Err(); err != nil && canceled != nil {
			err = &interruptedError{deadline.Stopped(b.Ctx), name, canceled}
		} else if err != nil {
			err = CannotResume(name, err)
		}
	}()
	h, r, err := b.open(name)
	if err != nil {
		return nil, err
	}
	if err := refuse(b.Search, h); err != nil {
		r.Close()
		return nil, err
	}
	isFormer := search.Gather(b.Peers, r.Former)[0]
	hasFirstLayout := isFormer && h.Engine != 0
	canLackNotices := len(h.Listeners) > 0 && h.Revision < 2 && canStartWithoutPeer(b.Sys.Model) // v0.1.8 told a new process of no peer
	if hasFirstLayout || canLackNotices {
		r.Close()
		return nil, ErrOutdated
	}
	s, err = b.load(h, r)
	hasOtherEncoding := h.Evidence == nil // the release that added it also told constants from copies
	hasVersions := slices.ContainsFunc(b.Sys.Model.Agents, func(n model.Node) bool { return n.Versions() != nil })
	canHaveOtherForms := hasVersions && h.Revision == 0                                                        // v0.1.7 gave a stand-in's message one form for both versions
	canLackInterruptions := h.Revision < 4 && slices.ContainsFunc(b.Sys.Model.Agents, model.Node.CanInterrupt) // v0.2.0 interrupted no Restart
	canBeOwnChange := hasOtherEncoding || canHaveOtherForms || canLackInterruptions
	switch {
	case canBeOwnChange && errors.Is(err, errChanged):
		err = ErrOutdated
	case hasOtherEncoding && b.Ctx.Err() == nil && b.Sys.HasCopyOfConstant(): // one of its numbers stands for two values
		err = ErrOutdated
	case isFormer && err == nil && b.Reduced: // its properties have counted merged states
		err = s.recount()
	}
	if err = cmp.Or(err, r.Close()); err == nil {
		b.OutsideTime(func() { err = s.judgeAgain() })
	}
	return s, err
}

// canStartWithoutPeer reports whether an agent can get a new process while a peer is gone, or is cut off.
func canStartWithoutPeer(sys *model.System) bool {
	allows := func(budgets ...model.Budget) bool {
		return slices.ContainsFunc(model.Faults(), func(f model.Fault) bool { return slices.Contains(budgets, f.Budget) && f.Allowed(sys) })
	}
	beginsWithOutage := sys.Snapshot != nil // its agents can be down, and its links cut
	hasNewProcesses := beginsWithOutage || allows(model.Wipes, model.Restarts, model.PowerFailures, model.Upgrades, model.Rollbacks)
	hasOutages := beginsWithOutage || sys.SlowRestarts || allows(model.Crashes, model.Partitions)
	return hasNewProcesses && hasOutages
}

// open opens a checkpoint of the first process. The others receive it from there.
func (b *base) open(name string) (*Header, *checkpoint.Reader, error) {
	var h Header
	var r *checkpoint.Reader
	var err error
	if b.Self == 0 {
		r, err = checkpoint.Open(name, &h)
	}
	hasFailedToOpen := err != nil && b.Self == 0
	if b.Members == 1 || hasFailedToOpen {
		return &h, r, err
	}
	return &search.Gather(b.Peers, h)[0], checkpoint.Through(r, func(part []byte) []byte { return b.Broadcast(part)[0] }), nil
}

// interruptedError means that the search was cancelled while it read the checkpoint.
type interruptedError struct {
	how  string // see deadline.Stopped
	file string
	err  error // of the context
}

func (e *interruptedError) Error() string { return e.how + " while " + e.file + " was read" }
func (e *interruptedError) Unwrap() error { return e.err }

func (b *base) load(h *Header, r *checkpoint.Reader) (*space, error) {
	b.reduction = newReduction(b.Search, h.Schedule == nil) // it continues as it has begun
	b.reduction.schedule, b.HasEndlessPile = h.Schedule, h.Endless
	if err := b.loadConnections(h); err != nil {
		return nil, err
	}
	if h.Cover {
		b.reduction.Keep = b.Uncovered
	} else if b.Cover && len(h.Reduction) > 0 { // the coverage can need the messages that were found dead
		b.reduction.Keep, b.reduction.due = nil, 0
	}
	if err := b.repeat(r, h.Reduction); err != nil {
		return nil, err
	}
	size := b.Sum(r.Size()) // only the first process has the file
	if !b.isValid(h, size) || !b.Checker.Load(h.Properties, isKnown(b.Demand())) {
		return nil, checkpoint.ErrInvalid
	}
	b.Earlier = time.Duration(h.Seconds * float64(time.Second))
	b.Counts = h.Counts
	if need := (2*size + 16*h.States) / int64(b.Members); !b.Allows(need) {
		return nil, fmt.Errorf("its %d states need about %d MB, which is more than the memory limit allows: raise the limit", h.States, need/1e6+1)
	}
	b.Copies, b.InFlight, b.Paths = h.Copies, h.InFlight, h.Paths
	if b.Reduced = b.reduction.isOn(); b.reduction.due > 0 {
		b.reduction.due, b.reduction.kept = h.ReduceAt, h.Kept
	} else if b.Reduced {
		return nil, ErrReduced
	}
	s, err := b.newSpace(b.reduction.removes())
	if err == search.ErrCut {
		return nil, errors.New("its states need more than the memory limit allows: raise the limit")
	}
	if err != nil {
		return nil, err
	}
	b.loadStates(r, s)
	return s, r.Err
}

// loadConnections restores what a search has known and decided about its connections.
func (b *base) loadConnections(h *Header) error {
	r, c := b.reduction, b.Sys.Connections
	if h.IsOnDemand && !c.CanBeOnDemand() || h.GaveUp && c == nil {
		return checkpoint.ErrInvalid
	}
	// An older search would lose all its states when it began to postpone leaves.
	r.canPostpone = h.IsOnDemand || r.canPostpone && h.Revision >= 5
	if h.IsOnDemand {
		r.due = b.ReduceFrom // a depth is no obstacle any more
	}
	if c != nil {
		c.OnDemand = h.IsOnDemand
		c.GaveUp.Store(h.GaveUp)
	}
	return nil
}

// repeat repeats the calls in the log, with the operations of the reduction between them.
func (b *base) repeat(r *checkpoint.Reader, events []reduce.Event) error {
	var begun local.Digest
	r.Bytes(begun[:])
	if _, err := b.beginWithSymmetry(); err != nil || begun != b.Sys.Log.Start {
		return b.changed(cmp.Or(err, errors.New("an agent's Fresh or Start returns a different result")))
	}
	calls := r.Number(math.MaxInt)
	for _, e := range events {
		if err := b.repeatCalls(r, min(e.Results, calls)); err != nil {
			return err
		}
		if err := b.reduction.Do(e); err != nil {
			return err
		}
	}
	if err := b.repeatCalls(r, calls); err != nil {
		return err
	}
	return b.Sys.Caller.Watched(func() error { return b.checkSymmetry(func(int, uint32) {}) }) // there is no space yet
}

// repeatCalls repeats the calls in the log up to a number, and checks that the results are the same.
func (b *base) repeatCalls(r *checkpoint.Reader, until int) error {
	return b.Sys.Caller.Watched(func() error {
		for b.Sys.Results < until {
			q := local.Call{Agent: r.Number(math.MaxInt), State: uint32(r.Number(1 << 32)), About: r.Number(math.MaxInt) - 1}
			r.Bytes(q.Result[:])
			q.Omitted = local.Needs(r.Number(1 << len(b.Sys.Conditions)))
			if err := cmp.Or(r.Err, b.Ctx.Err()); err != nil {
				return err
			}
			if err := q.Repeat(b.Sys.Table); err == local.ErrInvalidCall {
				return checkpoint.ErrInvalid
			} else if err != nil {
				return b.changed(err)
			}
		}
		return nil
	})
}

// changed returns the error for user code that returns other results than before.
func (b *base) changed(err error) error {
	if b.Panic != nil {
		err, b.Panic = b.Panic.Err, nil // it belongs to the earlier search
	}
	text, _, _ := strings.Cut(err.Error(), "\n")
	return fmt.Errorf("%w: %s", errChanged, text)
}

// loadStates adds the states to an empty space. The file can come from an untrusted source, so all
// numbers are checked before they are used as indexes.
func (b *base) loadStates(r *checkpoint.Reader, s *space) {
	l := &loader{Search: b.Search, r: r, s: s, known: isKnown(b.Demand())}
	levels := r.Number(b.Deepest + 2)
	if levels < b.Deepest {
		r.Fail(checkpoint.ErrInvalid)
	}
	s.Levels.Rebuild(levels-1, func(int) { l.level() })
	var deferred []global.State
	for range r.Number(math.MaxInt) {
		if !l.next() {
			return
		}
		deferred = append(deferred, l.state.Clone())
	}
	s.deferAll(deferred)
}

// loader reads states into a space.
type loader struct {
	*search.Search
	r     *checkpoint.Reader
	s     *space
	known func(f *global.State) bool
	state global.State // the last state
	net   []uint32     // the messages of the state, as the file lists them
}

func (l *loader) level() {
	for n := l.r.Number(math.MaxInt); n > 0; n-- {
		ok := l.next()
		inconsistent := l.r.Number(2) == 1
		if !ok {
			return
		}
		// Each process has read all states. put sends them to their owners.
		if n%l.Members == l.Self {
			l.s.put(&l.state, inconsistent)
		}
		if n%refilled == 0 {
			l.s.insert()
		}
	}
	l.s.insert()
}

// next reads a valid state.
func (l *loader) next() (ok bool) {
	for _, list := range []*[]uint32{&l.state.Agents, &l.net, &l.state.Extra} {
		*list = (*list)[:0]
		for range l.r.Number(1 << 24) {
			if *list = append(*list, uint32(l.r.Number(1<<32))); l.r.Err != nil {
				return false
			}
		}
	}
	l.state.Net = l.state.Net[:0].AppendList(l.net)
	if l.r.Err == nil && !(l.known(&l.state) && l.s.CanPack(l.state)) {
		l.r.Fail(checkpoint.ErrInvalid)
	}
	return l.r.Err == nil
}
