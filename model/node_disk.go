package model

import "reflect"

// This file contains the methods of Node that concern the disk of an agent.

func (n *node[S, M]) Persist(state any) any { return n.persister.Persist(as[S](state)) }

func (n *node[S, M]) Resume(self ID, population []ID, incarnation int, kept any) Result {
	return n.begun(untyped(n.persister.Restart(self, population, incarnation, as[S](kept))))
}

func (n *node[S, M]) CanInterrupt() bool { return n.writer != nil }

func (n *node[S, M]) SkipsRewrites() bool { return n.writer != nil && !n.rewriter }

func (n *node[S, M]) Writes(before, after any) (disks []any) {
	old, written := n.Persist(before), n.Persist(after)
	if !n.rewriter && reflect.DeepEqual(old, written) {
		return nil
	}
	for _, s := range n.writer.Writes(as[S](before), as[S](after)) {
		if disk := n.Persist(s); !reflect.DeepEqual(disk, old) && !reflect.DeepEqual(disk, written) {
			disks = append(disks, disk)
		}
	}
	return disks
}

// WritesInRestart counts every change of the disk, because Writer describes only steps.
func (n *node[S, M]) WritesInRestart(kept, after any) bool {
	return !reflect.DeepEqual(n.Persist(kept), n.Persist(after))
}

func (n *node[S, M]) Buffers() bool { return n.buffered != nil }

func (n *node[S, M]) PowerFailure(disk any) (others []any) {
	for _, s := range n.buffered.PowerFailure(as[S](disk)) {
		if !reflect.DeepEqual(s, disk) {
			others = append(others, s)
		}
	}
	return others
}
