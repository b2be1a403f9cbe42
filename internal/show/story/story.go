// Package story is a path of agents as plain data: what each move does, and why the path ends. Package walk makes a story, with
// the user's code. The text, the pictures and the page of a path read only the story, and so can show one that was stored.
//
// Reports contain stories as JSON. So a name in JSON keeps its meaning for ever, and a new field must be optional.
package story

import (
	"iter"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Story is a path. Its texts are printable lines of limited length; see Clean. A step is named by its number, from 1; the start has the number 0.
type Story struct {
	Setting  string    `json:"setting,omitempty"` // as a command line has it: "--algo raft --agents 3"
	Agents   []Agent   `json:"agents"`            // in order of their IDs, which begin with 1
	Start    *Step     `json:"start,omitempty"`   // only its State and Updates; nil if the start is unknown, or panics
	Steps    []Step    `json:"steps"`
	Messages []Message `json:"messages,omitempty"`  // in order of sending
	LoopFrom *int      `json:"loop_from,omitempty"` // the number of steps before those that repeat for ever
	End      End       `json:"end,omitzero"`
}

// Agent is what does not change about an agent.
type Agent struct {
	Name     string   `json:"name"`
	Role     string   `json:"role,omitempty"`
	Type     string   `json:"type,omitempty"`      // of its state
	HasLabel bool     `json:"has_label,omitempty"` // it has a method Label
	Deciding []string `json:"deciding,omitempty"`  // the fields that the violated property depends on; the same for all agents of a Type
	InLabel  []string `json:"in_label,omitempty"`  // the fields whose changes on the path show in the label, likewise
	Decides  bool     `json:"decides,omitempty"`   // the violation depends on the last state of this agent
}

// Step is a move and its effects, in the same words wherever a path is shown.
type Step struct {
	Kind   string   `json:"kind,omitempty"`   // of the move: "deliver"; see model.MoveKind.String
	Action string   `json:"action,omitempty"` // the name of an action, or of a cut
	Agent  model.ID `json:"agent,omitempty"`  // the agent that moves, or is affected by a fault
	Who    string   `json:"who,omitempty"`    // "client 2 → server": sender and receiver, or the agent
	What   string   `json:"what,omitempty"`   // "Write token 1", "timeout", "is wiped, forgets all"
	Label  string   `json:"label,omitempty"`  // as in path files, but always with the sender
	State  string   `json:"state,omitempty"`  // the label of the system after the step
	Sent   int      `json:"sent,omitempty"`   // the step that has sent its message

	// At most one of these is set, in a step that delivers a message.
	Repeats   int `json:"repeats,omitempty"`   // the step that has first delivered the same message
	Overtaken int `json:"overtaken,omitempty"` // the first step in which the agent has received a later message of the same sender

	// Broken is the step that has broken the connection on which its message still arrives.
	Broken int `json:"broken,omitempty"`
	// Unaware names the agents that go on using a connection which this step breaks.
	Unaware []string `json:"unaware,omitempty"`

	Receives string   `json:"receives,omitempty"` // the kind of its message
	Sends    []string `json:"sends,omitempty"`    // the kinds of messages that it sends, sorted, each once

	Fault  bool `json:"fault,omitempty"`
	Breaks bool `json:"breaks,omitempty"` // the agent's process ends; it restarts unless Gone
	Gone   bool `json:"gone,omitempty"`
	Panics bool `json:"panics,omitempty"`

	// Changes describes the effect, the most important part first: "Role Follower → Candidate", "is ignored".
	Changes []string `json:"changes,omitempty"`
	// Changed names the field of each of the Changes. It is empty if they describe another effect.
	Changed []string `json:"changed,omitempty"`
	// Essential counts the first Changes, which matter most: the violated property depends on them, or a fault has erased them.
	Essential int `json:"essential,omitempty"`
	// Hint names a change that would have prevented the violation: "N not updated (still 0)".
	Hint string `json:"hint,omitempty"`
	// Fix is what the agent does instead in the fixed twin: "Term stays 1; sends Nack to B". Only one
	// step of a broken twin has it, the first whose result differs.
	Fix string `json:"fix,omitempty"`
	// Details describes every effect, with values in full: each changed part of the state, and each message sent.
	Details []string `json:"details,omitempty"`

	Updates []Update `json:"updates,omitempty"`
}

// Update returns how the step changes an agent, and whether it does.
func (s Step) Update(id model.ID) (Update, bool) {
	i := slices.IndexFunc(s.Updates, func(u Update) bool { return u.Agent == id })
	if i < 0 {
		return Update{}, false
	}
	return s.Updates[i], true
}

// IsUnusual reports whether the step departs from a normal run: it is a fault, or its message is a duplicate, was overtaken,
// or has outlasted its connection.
func (s Step) IsUnusual() bool { return s.Fault || s.Repeats > 0 || s.Overtaken > 0 || s.Broken > 0 }

// IsGlobal reports whether the step belongs to no agent, like a cut or a tick.
func (l Step) IsGlobal() bool {
	kind, isKnown := engine.Named(model.MoveKinds(), l.Kind)
	return isKnown && kind.Global()
}

// Observer stands for the observer in an Update.
const Observer model.ID = 0

// Update is the change of an agent's state, or of the observer's.
type Update struct {
	Agent   model.ID `json:"agent"`
	Local            // after the step, with only the fields that have changed
	Removed []string `json:"removed,omitempty"` // fields that the state no longer has
}

// Local is the state of an agent.
type Local struct {
	Label  string  `json:"label,omitempty"`  // the agent's own
	Phase  string  `json:"phase,omitempty"`  // the result of its method Phase
	Outage string  `json:"outage,omitempty"` // why it does not run: "crashed" or "down"
	Fields []Field `json:"fields,omitempty"`
}

// Field is a field of a state, in the short form of canonical.Brief.
type Field struct {
	Name string         `json:"name,omitempty"` // empty if the state is no struct
	Text string         `json:"text"`
	Zero bool           `json:"zero,omitempty"` // the value is zero or empty
	Kind canonical.Kind `json:"kind,omitempty"` // empty if it is unknown
	Type string         `json:"type,omitempty"` // of the struct in an interface
}

// Message is a message on its way. If it arrives several times, each arrival has a Message.
type Message struct {
	From    model.ID `json:"from"`
	To      model.ID `json:"to"`
	Kind    string   `json:"kind,omitempty"`
	Text    string   `json:"text"`              // its kind and content
	Sent    int      `json:"sent"`              // the step that sends it
	Copied  int      `json:"copied,omitempty"`  // the step that makes this copy of an earlier message, or 0
	Arrives int      `json:"arrives,omitempty"` // the step that delivers it, or 0
	Lost    int      `json:"lost,omitempty"`    // the step that loses just this message, or 0
	Gone    int      `json:"gone,omitempty"`    // the step that loses all messages on its link, such as a cut or a restart, or 0. It can precede Sent
	Broken  int      `json:"broken,omitempty"`  // the step that breaks its connection, and leaves it there for a while, or 0
	Held    int      `json:"held,omitempty"`    // the step that makes the cut which still holds it back at the end, or 0
}

// IsUndelivered reports whether the message is still on its way at the end of the story.
func (m Message) IsUndelivered() bool { return m.Arrives == 0 && m.Lost == 0 && m.Gone == 0 }

// End is why a story ends. It is zero if nothing fails.
type End struct {
	Property string `json:"property,omitempty"` // the violated one; empty if an agent halts
	Kind     string `json:"kind,omitempty"`     // of the property; see model.PropertyKind
	Reason   string `json:"reason,omitempty"`   // its first line
	Note     string `json:"note,omitempty"`     // about the faults in an infinite run

	Stuck *Stuck `json:"stuck,omitempty"` // nil unless the run can stay in its last state for ever
}

// Stuck says why a run need not go on.
type Stuck struct {
	Impossible []Actions `json:"impossible,omitempty"` // they are not enabled, or change nothing
	Unfair     []Actions `json:"unfair,omitempty"`     // they are possible, but need not happen
}

// Actions are some actions of an agent.
type Actions struct {
	Who   string   `json:"who"`
	Names []string `json:"names"`
}

// Step returns the step with a number.
func (s *Story) Step(n int) Step {
	switch {
	case n > 0:
		return s.Steps[n-1]
	case s.Start != nil:
		return *s.Start
	}
	return Step{}
}

// States returns the number of each step, from 0, and the states after it. They are indexed by the agents' IDs, and by Observer. The caller
// can keep them, but must not modify them.
func (s *Story) States() iter.Seq2[int, []Local] {
	return func(yield func(int, []Local) bool) {
		states := make([]Local, len(s.Agents)+1)
		for n := range len(s.Steps) + 1 {
			states = slices.Clone(states)
			for _, u := range s.Step(n).Updates {
				states[u.Agent] = u.apply(states[u.Agent])
			}
			if !yield(n, states) {
				return
			}
		}
	}
}

func (u Update) apply(old Local) Local {
	fields := slices.DeleteFunc(slices.Clone(old.Fields), func(f Field) bool { return slices.Contains(u.Removed, f.Name) })
	kept := len(fields) // two fields of the start can have one name
	for _, f := range u.Fields {
		if i := slices.IndexFunc(fields[:kept], func(g Field) bool { return g.Name == f.Name }); i >= 0 {
			fields[i] = f
		} else {
			fields = append(fields, f)
		}
	}
	next := u.Local
	next.Fields = fields
	return next
}
