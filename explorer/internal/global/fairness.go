package global

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/tcp"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Fairness contains the fairness classes of moves, as numbers.
type Fairness struct {
	Strong []bool // by class

	// Sets contains the distinct lists of classes that moves have. The first is empty.
	Sets [][]int32

	messages []int32            // by message, the set of its delivery
	own      []map[string]int32 // by agent and own action
	recovery []int32            // by agent
	tick     int32
	numbers  map[engine.FairnessClass]int32
	sets     map[string]int32 // by the bytes of their classes
}

// NewFairness returns the fairness classes of all moves found so far. A move without a class in
// model.System.Fairness has a default class: each message has its own, or each queue on ordered
// networks, each action that is Fair, each notice, the recovery of each agent, and the tick.
func NewFairness(s System) (*Fairness, error) {
	return call.Within(s.Caller, func(w *call.Watch) (*Fairness, error) {
		f := &Fairness{Sets: [][]int32{nil}, numbers: map[engine.FairnessClass]int32{}, sets: map[string]int32{"": 0}}
		if err := f.addMessages(s, w); err != nil {
			return nil, err
		}
		for a := range s.Agents {
			f.own = append(f.own, map[string]int32{})
			for _, action := range s.actionsOf(a) {
				m := local.MoveName{Agent: a, Message: -1, Kind: model.Act, Action: action.Name}.Move()
				var byDefault any
				if action.Fair {
					byDefault = [2]any{a, action.Name}
				}
				classes, err := f.classes(s, w, m, byDefault)
				if err != nil {
					return nil, err
				}
				f.own[a][action.Name] = classes
			}
			if s.Model.SlowRestarts {
				f.recovery = append(f.recovery, f.setOf([]int32{int32(len(f.Strong))}))
				f.Strong = append(f.Strong, false)
			}
		}
		if !s.Model.HasCountdowns() {
			return f, nil
		}
		var err error
		f.tick, err = f.classes(s, w, local.MoveName{Message: -1, Kind: model.Tick}.Move(), model.Tick)
		return f, err
	})
}

// Learn adds the classes of the messages that were found since the last call.
func (f *Fairness) Learn(s System) error {
	if len(f.messages) == len(s.Messages) {
		return nil
	}
	_, err := call.Within(s.Caller, func(w *call.Watch) (struct{}, error) { return struct{}{}, f.addMessages(s, w) })
	return err
}

func (f *Fairness) addMessages(s System, w *call.Watch) error {
	for m := len(f.messages); m < len(s.Messages); m++ {
		var byDefault any = m
		if s.Model.Network.Ordered() {
			byDefault = s.Messages[m].Queue
		}
		name := local.MoveName{Message: m}
		if s.IsSignal(uint32(m)) { // all moves by which an end notices a break are one class
			name.Kind = model.Notice
			byDefault = [2]any{model.Notice, byDefault}
			if !tcp.IsFair(s.Connections.SignalOf(uint32(m))) {
				byDefault = nil
			}
		}
		classes, err := f.classes(s, w, name.Move(), byDefault)
		if err != nil {
			return err
		}
		f.messages = append(f.messages, classes)
	}
	return nil
}

// actionsOf returns the actions that an agent declares, and then, sorted, the other names that its moves
// have had. A node that lists its own outcomes has such names.
func (s System) actionsOf(agent int) []model.NodeAction {
	names := map[string]bool{}
	for i := range s.Agents[agent].States {
		for _, tr := range s.Agents[agent].States[i].Own {
			if tr.Kind == model.Act {
				names[tr.Action] = true
			}
		}
	}
	actions := slices.Clone(s.Model.Agents[agent].Actions())
	for _, a := range actions {
		delete(names, a.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		actions = append(actions, model.NodeAction{Name: name})
	}
	return actions
}

// classes returns the set of the classes of a move.
func (f *Fairness) classes(s System, w *call.Watch, m Move, byDefault any) (set int32, err error) {
	var classes []engine.FairnessClass
	var move model.Move
	if len(s.Model.Fairness) > 0 {
		move = s.ModelMove(m)
	}
	where := func() call.Site { return call.Site{What: "the fairness class of " + move.Name()} }
	if panicked := w.Call(where, func() { classes = s.Model.FairnessClasses(move, byDefault) }); panicked != nil {
		return 0, panicked
	}
	var numbers []int32
	for _, class := range classes {
		n, known := f.numbers[class]
		if !known {
			n = int32(len(f.Strong))
			f.numbers[class] = n
			f.Strong = append(f.Strong, class.Strong)
		}
		numbers = append(numbers, n)
	}
	return f.setOf(numbers), nil
}

// setOf returns the index of a list of classes in Sets.
func (f *Fairness) setOf(classes []int32) int32 {
	var key []byte
	for _, class := range classes {
		key = binary.AppendUvarint(key, uint64(class))
	}
	set, known := f.sets[string(key)]
	if !known {
		set = int32(len(f.Sets))
		f.sets[string(key)] = set
		f.Sets = append(f.Sets, slices.Clip(classes))
	}
	return set
}

// Of returns the classes of a move.
func (f *Fairness) Of(message, agent int, tr *local.Transition) []int32 {
	return f.Sets[f.SetOf(message, agent, tr)]
}

// SetOf returns the index of the classes of a move in Sets.
func (f *Fairness) SetOf(message, agent int, tr *local.Transition) int32 {
	switch {
	case tr.Fault:
		return 0
	case message >= 0:
		return f.messages[message]
	case tr.Kind == model.Tick:
		return f.tick
	case tr.Kind == model.Recover:
		return f.recovery[agent]
	}
	return f.own[agent][tr.Action]
}
