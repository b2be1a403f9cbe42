package world

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// ErrDown is sim.ErrDown.
var ErrDown = errors.New("the node is down")

// visit is a function that runs on a node for a goroutine of another machine.
type visit struct {
	caller, callee bubble.Thread
	done           kernel.Queue
}

// Visit calls a function on a node, and waits until it returns or the process ends.
func (w *World) Visit(n *Node, do func() error) error {
	w.checkCurrent()
	switch {
	case w.phase == inFinally:
		w.stopWith("a server is called in a check of Finally, which can only look at variables: use Eventually")
		return ErrDown
	case !n.IsUp:
		return ErrDown
	case w.kernel.Current() == n.process:
		return do()
	case n.exclusive != nil: // if callers waited, two exclusive actions could wait for each other
		return fmt.Errorf("%w for the action %q", ErrDown, n.exclusive.Name)
	}
	defer bubble.Quiet(bubble.Quiet(true))
	v := &visit{caller: bubble.Running()}
	n.visits = append(n.visits, v)
	n.running++
	err := ErrDown
	process := n.process
	run := func() {
		defer w.endVisit(n, v)
		v.callee = bubble.Running()
		err = do()
	}
	w.kernel.After(0, func() {
		if !process.IsDead {
			process.Go(run)
		}
	})
	w.kernel.Wait(&v.done)
	return err
}

func (w *World) endVisit(n *Node, v *visit) {
	defer bubble.Quiet(bubble.Quiet(true))
	n.visits = slices.DeleteFunc(n.visits, func(other *visit) bool { return other == v })
	w.kernel.Wake(&v.done)
	w.leave(n)
}

// blockedAt returns the stack of a goroutine, or that of the visit for which it waits.
func (e *execution) blockedAt(t bubble.Thread) bubble.Stack {
	for _, n := range e.nodes {
		for _, v := range n.visits {
			if v.caller == t && v.callee != (bubble.Thread{}) {
				return v.callee.Stack()
			}
		}
	}
	return t.Stack()
}

// Resolves implements linux.Host. The story says once that the test's machine looks for a file or folder that only a node has: the
// test has then probably called a server without a visit.
func (h host) Resolves(p *kernel.Process, name string) {
	if !h.Tells || p.Machine != 0 || h.hasToldWrongDisk || !path.IsAbs(name) {
		return
	}
	has := func(n *Node, name string) bool {
		_, errno := n.Disk.Root.Find(name, false)
		return errno == 0
	}
	for missing := path.Clean(name); !has(h.nodes[0], missing); missing = path.Dir(missing) {
		owner := slices.IndexFunc(h.nodes, func(n *Node) bool { return has(n, missing) })
		if owner < 0 {
			continue
		}
		h.hasToldWrongDisk = true
		text := fmt.Sprintf("looks for %s on its own disk, but %s has it: if this code is the node's server, call it with Servers.On",
			strings.TrimPrefix(missing, h.system.Folder+"/"), story.Name(owner))
		h.tell(story.Event{Kind: story.Note, Text: text}, h.stack())
		return
	}
}
