package machine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Chosen is what a handler has chosen in a step; see model.Choose.
type Chosen struct {
	Indexes []int  // for tracelog.Step.Choices
	Text    string // for model.Move.Choice
}

// result is the result of a handler, with its choices.
type result struct {
	model.Result
	chosen Chosen
}

// recorded gives the answers of a trace. Where that has no valid one, it gives the first, and checkChoices fails.
func recorded(indexes []int) choice.Order {
	return func(depth, n int) []int {
		if depth >= len(indexes) || indexes[depth] < 0 || indexes[depth] >= n {
			return []int{0}
		}
		return indexes[depth : depth+1]
	}
}

func checkChoices(s *tracelog.Step, made Chosen) error {
	if !slices.Equal(s.Choices, made.Indexes) {
		return fmt.Errorf("its choices %v do not fit the handler's calls of model.Choose", s.Choices)
	}
	return nil
}

// callChoosing calls the handler for a step, with the first choices of an order that make the step possible.
func (m *Machine) callChoosing(s *tracelog.Step, state any, order choice.Order) (r result, err error) {
	node := m.nodes[s.Agent-1]
	pool := choice.PoolOf(node)
	canChoose := s.Move == tracelog.Deliver || s.Move == tracelog.Act || s.Move == NoticeMove
	if pool == nil || !canChoose {
		r.Result, err = m.call(node, s, state)
		return r, err
	}
	pool.Each(order, func(agent any, script *choice.Script) bool {
		r.Result, err = m.call(agent.(model.Node), s, state)
		r.chosen = Chosen{script.Answers(), script.Text()}
		return errors.Is(err, ErrDisabled)
	})
	return r, err
}
