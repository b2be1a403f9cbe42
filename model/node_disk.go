package model

import "reflect"

// This file contains the methods of Node that concern the disk of an agent.

func (n *node) Persist(state any) any { return n.persist(state)[0].Interface() }

func (n *node) Resume(self ID, population []ID, incarnation int, kept any) Result {
	return n.begun(resultOf(n.restart(self, population, incarnation, kept)))
}

func (n *node) CanInterrupt() bool { return n.writes != nil }

func (n *node) SkipsRewrites() bool {
	_, rewrites := n.agent.(Rewriter)
	return n.writes != nil && !rewrites
}

func (n *node) Writes(before, after any) (disks []any) {
	old, written := n.Persist(before), n.Persist(after)
	if n.SkipsRewrites() && reflect.DeepEqual(old, written) {
		return nil
	}
	for _, s := range elements(n.writes(before, after)[0]) {
		if disk := n.Persist(s); !reflect.DeepEqual(disk, old) && !reflect.DeepEqual(disk, written) {
			disks = append(disks, disk)
		}
	}
	return disks
}

func (n *node) Buffers() bool { return n.powerFailure != nil }

func (n *node) PowerFailure(disk any) (others []any) {
	for _, s := range elements(n.powerFailure(disk)[0]) {
		if !reflect.DeepEqual(s, disk) {
			others = append(others, s)
		}
	}
	return others
}
