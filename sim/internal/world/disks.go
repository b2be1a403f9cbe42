package world

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// diskFault is a plan.DiskError or a plan.FullDisk. It begins with the first access that it fails, so that none is wasted on an
// idle disk.
type diskFault struct {
	plan.Step
	hasBegun bool
	until    time.Duration
}

func (e *execution) newDisk() *disk.Disk {
	folders := e.test.Folders
	if path.IsAbs(e.test.Home) && !e.kernel.Legacy.NoHomeFolder {
		folders = append(slices.Clip(folders), e.test.Home)
	}
	d := disk.New(slices.Concat(folders, e.folders)...)
	d.SyncsWholeWrites = e.kernel.Legacy.WideSyncs
	d.LostNames = e.plan.LostNames
	d.Zeros = e.plan.Zeros
	return d
}

// DiskError implements linux.Host.
func (h host) DiskError(p *kernel.Process, access plan.Access, name string, inode *disk.Inode) syscall.Errno {
	for _, f := range h.diskFaults {
		switch {
		case f.Node != p.Machine || !f.Fails(access) || f.hasBegun && f.until <= h.kernel.Now():
			continue
		case f.Skip > 0:
			f.Skip--
			continue
		case !f.hasBegun:
			f.hasBegun, f.until = true, h.kernel.Now()+f.For
			h.calm = max(h.calm, f.until)
			h.count(f.Step)
			if inode != nil {
				name = inode.Path()
			}
			text := h.diskText(f.describe(access, name))
			h.tell(story.Event{Kind: story.Fault, Node: f.Node, Text: text, Span: spanOf(f.Step)}, h.stack())
		}
		p.MayGiveUp = true
		switch {
		case f.Kind == plan.FullDisk:
			return syscall.ENOSPC
		case f.IsReadOnly:
			return syscall.EROFS
		}
		return syscall.EIO
	}
	return 0
}

func (f *diskFault) describe(access plan.Access, name string) string {
	switch {
	case f.Kind == plan.FullDisk:
		return fmt.Sprintf("is full for %s, and has no space for %s", spanText(f.For), name)
	case f.IsReadOnly:
		return fmt.Sprintf("is read-only for %s, and refuses to %s %s", spanText(f.For), access, name)
	case f.For == 0:
		return fmt.Sprintf("fails to %s %s", access, name)
	}
	return fmt.Sprintf("fails to %s %s, and fails every %s for %s", access, name, cmp.Or(f.Access, "access"), spanText(f.For))
}

// ShortWrite implements linux.Host.
func (h host) ShortWrite(p *kernel.Process, written, length int) {
	h.tellDisk(p.Machine, fmt.Sprintf("takes only %d of the %d bytes of a write", written, length), h.stack())
}

// IsDiskFull implements linux.Host.
func (h host) IsDiskFull(p *kernel.Process) bool {
	isFull := slices.ContainsFunc(h.diskFaults, func(f *diskFault) bool {
		return f.Node == p.Machine && f.Kind == plan.FullDisk && f.until > h.kernel.Now()
	})
	p.MayGiveUp = p.MayGiveUp || isFull
	return isFull
}

// mayDamage reports whether the test allows that a node loses what it has synced.
func (e *execution) mayDamage(n *Node) bool { return n.IsDamaged || e.damaged < e.test.Damaged }

// changeDisk does to the disk of a node what the end of its process does.
func (e *execution) changeDisk(n *Node, s plan.Step) {
	const diskStream = 1 << 17 // above those of links and syncs
	for _, name := range n.Disk.Evict() {
		e.tellDisk(n.ID, "loses what a failed sync has not written to "+name, nil)
	}
	switch s.Kind {
	case plan.Power:
		random := func() uint64 { return e.kernel.Next(diskStream + uint64(n.ID)) }
		if s.LosesAll {
			random = func() uint64 { return 0 }
		}
		for _, lost := range n.Disk.LosePower(random, func(part, name string) bool { return e.mayLose(n, part, name) }) {
			e.tell(story.Event{Kind: story.Fault, Node: n.ID, Text: e.diskText("loses " + lost.Text), Follows: lost.Follows}, nil)
		}
	case plan.Wipe:
		n.Disk = e.newDisk()
		e.damage(n, s, "is replaced by an empty one")
	case plan.Corrupt:
		what := n.Disk.Corrupt(rand.NewPCG(s.Choice, uint64(n.ID)).Uint64)
		if what != "" {
			e.damage(n, s, "now has "+what)
		}
	}
}

// mayLose reports whether the plan lets a power failure lose something, and notes that if it does.
func (e *execution) mayLose(n *Node, part, name string) bool {
	name, isRelative := strings.CutPrefix(name, e.system.Folder+"/")
	if !isRelative { // the names of temporary folders differ between runs
		name = path.Base(name)
	}
	loss := n.Name + " " + part + " " + name
	may := len(e.plan.OnlyLoses) == 0 || slices.Contains(e.plan.OnlyLoses, loss)
	if may && !slices.Contains(e.Losses, loss) {
		e.Losses = append(e.Losses, loss)
	}
	return may
}

func (e *execution) damage(n *Node, s plan.Step, text string) {
	if !n.IsDamaged {
		n.IsDamaged = true
		e.damaged++
	}
	e.count(s)
	e.tellDisk(n.ID, text, nil)
}

func (e *execution) tellDisk(node int, text string, stack bubble.Stack) {
	e.tell(story.Event{Kind: story.Fault, Node: node, Text: e.diskText(text)}, stack)
}

// diskText returns the text of a step, with names that are relative to the working directory.
func (e *execution) diskText(text string) string {
	return "its disk " + strings.ReplaceAll(text, " "+e.system.Folder+"/", " ")
}
