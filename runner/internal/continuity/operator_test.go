package continuity

import "github.com/caulk-go/caulk/model"

// Each machine has one spare folder, at first a backup of its new folder. To move a folder is a restart here, because
// addresses are no part of the protocol. A node with the folder of another agent does not start, which its peers cannot
// tell from a node that is never chosen. Likewise, a stranger that has gone is one that is no longer chosen.
// No copy of a folder runs beside its original.

// command is what happens to a machine.
type command string

// The actions of the operator.
const (
	restart         command = "restart"
	backUp          command = "back up"
	swap            command = "swap" // it restores the backup, or puts back the folder that was taken away
	empty           command = "empty"
	flag            command = "flag"
	emptyAndFlag    command = "empty and flag"
	stranger        command = "stranger"
	excusedStranger command = "stranger with a new disk"
)

// The other commands.
const (
	write command = "write"
	delay command = "delay"
	leave command = "leave" // the operator has made the last action
)

// operator also causes the writes and the delays, because they are limited over all machines.
type operator struct {
	setting
	chooser model.Chooser
}

type remaining struct{ Actions, Writes, Delays int }

func (o operator) Fresh(model.ID, []model.ID, int) (remaining, []message) {
	return remaining{o.actions, o.writes, o.delays}, nil
}

func (operator) Receive(r remaining, _ message) (remaining, []message) { return r, nil }

func (o operator) Actions() (actions []model.Action[remaining, any]) {
	commands := []command{restart, backUp, swap, empty, flag, emptyAndFlag, stranger, excusedStranger}
	if o.writes > 0 {
		commands = append(commands, write)
	}
	if o.delays > 0 {
		commands = append(commands, delay)
	}
	for _, c := range commands {
		actions = append(actions, model.Action[remaining, any]{Name: string(c), Kind: model.Timer, Do: func(r remaining) (remaining, []message, bool) {
			return o.order(r, c)
		}})
	}
	return actions
}

func (o operator) order(r remaining, c command) (_ remaining, sent []message, isPossible bool) {
	left := &r.Actions
	switch c {
	case write:
		left = &r.Writes
	case delay:
		left = &r.Delays
	}
	if *left == 0 {
		return r, nil, false
	}
	*left--
	machines := model.IDs(o.nodes)
	sent = []message{{To: model.Choose(o.chooser, machines...), Body: c}}
	if left == &r.Actions && r.Actions == 0 {
		sent = append(sent, model.ToAll[any](machines, leave)...)
	}
	return r, sent, true
}

func (s site) obey(m machine, c command) machine {
	switch c {
	case write:
		m.Node = m.Node.write()
		return m
	case delay:
		return s.delay(m)
	case leave: // only the operator's actions read these fields, and without them many states are equal
		m.Spare, m.Flag, m.Excused = folder{}, 0, 0
		return m
	case stranger:
		return s.withStranger(m, 0)
	case excusedStranger:
		return s.withStranger(m, highOverride)
	case backUp:
		m.Spare = m.Node.folder
	case swap:
		m.Node.folder, m.Spare = m.Spare, m.Node.folder
		m.IsPutBack = true
	case empty:
		m = m.emptied()
	case flag:
		m = m.flagged()
	case emptyAndFlag:
		m = m.emptied().flagged()
	}
	return s.restart(m)
}

// restart starts the node of a machine with its present folder and flag.
func (s setting) restart(m machine) machine {
	m.Node.Own.History |= m.Excused
	stored := m.Node.Own.Stamp
	m.Node = s.start(m.Node, Start{HasRecord: stored != Stamp{}, Incarnation: stored.Incarnation, Durable: stored.Durable, Override: m.Flag})
	return m
}

// emptied keeps the old folder as the spare one, like a volume that is not mounted.
func (m machine) emptied() machine {
	m.Spare = m.Node.folder
	m.Node.folder = folder{}
	return m
}

// flagged sets --incarnation above all earlier overrides, as the manual says.
func (m machine) flagged() machine {
	m.Flag = 1 + m.Node.Highest
	m.Excused = m.Node.Ever
	return m
}

const (
	strangersRun = 16 // above the runs of a machine
	highOverride = 9
)

// withStranger starts a node of an earlier cluster, which has data.
func (s site) withStranger(m machine, override int) machine {
	old := Stamp{Folder: 100, Run: 100, Durable: Position{0, 2}}
	own := Stamp{Folder: 101, Run: 101, Override: override, Incarnation: override + 1, Resumed: Position{override, 2}, Durable: Position{override, 2}}
	m.Stranger = node{IsUp: true, Runs: strangersRun}
	m.Stranger.Own = witnessed{Stamp: own, History: earlierCluster}
	m.Stranger.Roster = map[model.ID]witnessed{}
	met := m.Peers
	if s.hasHalfMetStrangers && model.Choose(s.chooser, "all", "one") == "one" {
		met = []model.ID{model.Choose(s.chooser, m.Peers...)}
	}
	for _, id := range met {
		m.Stranger.Roster[id] = witnessed{Stamp: old, History: earlierCluster}
	}
	return m
}
