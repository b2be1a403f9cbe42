package cluster

import (
	"cmp"
	"io"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

// History describes the requests of the clients. Linearizable is nil if the check took too long.
type History struct {
	Operations   int   `json:"operations"`
	Linearizable *bool `json:"linearizable"`

	// Unexplained explains why the history is not linearizable. It contains requests for one key,
	// in order of their answers. No order of the requests explains the last answer; without it, the
	// others have a valid order. Only the last 12 requests are listed.
	Unexplained []Operation `json:"unexplained,omitempty"`
}

// Operation is a request of a client, with its answer.
type Operation struct {
	Client   int     `json:"client"`
	Put      bool    `json:"put"` // false: a get
	Key      string  `json:"key"`
	Value    string  `json:"value"` // written or read
	From     float64 `json:"from"`  // in seconds since the start of the clients
	To       float64 `json:"to"`
	Answered bool    `json:"answered"` // if false, it is unknown whether the request was served, and To is 0
}

// checkTimeout limits the time for each check, and maxUnexplained the length of History.Unexplained.
const (
	checkTimeout   = time.Minute
	maxUnexplained = 12
)

// unanswered is the return time of a request without an answer.
const unanswered = math.MaxInt64

// call is a client's request, as porcupine's input.
type call struct {
	put        bool
	key, value string
}

// register models a register for each key, which is initially empty.
var register = porcupine.Model{
	Partition: byKey,
	Init:      func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		if c := input.(call); c.put {
			return true, c.value
		}
		return output == state, state
	},
	DescribeOperation: func(input, output any) string {
		if c := input.(call); c.put {
			return "put " + c.key + " " + c.value
		}
		return "get " + input.(call).key + ": " + output.(string)
	},
}

// byKey splits a history by key, in order of the keys.
func byKey(history []porcupine.Operation) [][]porcupine.Operation {
	parts := map[string][]porcupine.Operation{}
	for _, o := range history {
		key := o.Input.(call).key
		parts[key] = append(parts[key], o)
	}
	var all [][]porcupine.Operation
	for _, key := range slices.Sorted(maps.Keys(parts)) {
		all = append(all, parts[key])
	}
	return all
}

func checkHistory(history []porcupine.Operation) *History {
	h := &History{Operations: len(history)}
	result := porcupine.CheckOperationsTimeout(register, history, checkTimeout)
	if result == porcupine.Unknown {
		return h
	}
	if h.Linearizable = new(result == porcupine.Ok); *h.Linearizable {
		return h
	}
	for _, part := range byKey(history) {
		if porcupine.CheckOperationsTimeout(register, part, checkTimeout) == porcupine.Illegal {
			h.Unexplained = unexplained(part)
			return h
		}
	}
	return h
}

// unexplained returns the end of the shortest prefix of a key's history that is not linearizable.
// Longer prefixes are not linearizable either, so it uses binary search.
func unexplained(part []porcupine.Operation) []Operation {
	part = slices.Clone(part)
	slices.SortStableFunc(part, func(a, b porcupine.Operation) int { return cmp.Compare(a.Return, b.Return) })
	n := sort.Search(len(part), func(n int) bool {
		return porcupine.CheckOperationsTimeout(register, prefix(part, n+1), checkTimeout) == porcupine.Illegal
	})
	n = min(n+1, len(part))
	var list []Operation
	for _, o := range part[max(0, n-maxUnexplained):n] {
		c := o.Input.(call)
		t := Operation{Client: o.ClientId + 1, Put: c.put, Key: c.key, Value: c.value, From: time.Duration(o.Call).Seconds()}
		if !c.put {
			t.Value = o.Output.(string)
		}
		if t.Answered = o.Return != unanswered; t.Answered {
			t.To = time.Duration(o.Return).Seconds()
		}
		list = append(list, t)
	}
	return list
}

// prefix returns the history up to the nth answer. Later answers are removed: puts that had been
// sent by then may have been served, and gets without an answer do not matter.
func prefix(byReturn []porcupine.Operation, n int) []porcupine.Operation {
	first := slices.Clone(byReturn[:n])
	for _, o := range byReturn[n:] {
		if o.Call < byReturn[n-1].Return && o.Input.(call).put {
			o.Return = unanswered
			first = append(first, o)
		}
	}
	return first
}

// drawHistory writes an HTML page that shows a history. Requests without an answer last until the
// end.
func drawHistory(w io.Writer, history []porcupine.Operation) error {
	history = slices.Clone(history)
	last := int64(0)
	for _, o := range history {
		last = max(last, o.Call)
		if o.Return != unanswered {
			last = max(last, o.Return)
		}
	}
	for i := range history {
		history[i].Return = min(history[i].Return, last+1)
	}
	_, info := porcupine.CheckOperationsVerbose(register, history, checkTimeout)
	return porcupine.Visualize(register, info, w)
}
