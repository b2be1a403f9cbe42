package graph

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Keys encodes states, so that those with the same future have the same key.
type Keys struct {
	Test     *rules.Test
	Lives    bool // the number of crashes of a process matters
	Timeless bool // the clock stands still
	Results  bool // properties read what jobs have returned

	// Symmetric sorts the processes of a job with Times. They run the same code, and if neither they nor
	// properties can tell them apart, exchanging two maps executions to executions.
	Symmetric bool

	key   []byte
	parts [][]byte
}

// Of returns the key of a state, which is valid until the next call.
func (k *Keys) Of(s *rules.State) []byte {
	key := judge.AppendVisible(k.key[:0], s, k.Results)
	key = binary.AppendUvarint(key, uint64(s.Now))
	key = binary.AppendUvarint(key, uint64(s.Pause.Length))
	key = value.AppendNumbers(key, s.Used.Crashes, s.Used.Timeouts, s.Used.Cancels, s.Preempted, s.Returns.Regular, s.Returns.Early)
	key = value.AppendNumbers(key, value.Flags(s.Pause.Polling, s.Pause.Over), len(s.Strays), len(s.Outages))
	for _, o := range s.Outages {
		key = value.AppendNumbers(key, o.Fake, o.Choice, o.Calls)
	}
	key = appendMessages(key, s, -1)

	strays := k.emptyParts(len(s.Strays))
	for i, stray := range s.Strays {
		strays[i] = value.AppendNumbers(strays[i], stray.Call.ID)
		strays[i] = binary.AppendUvarint(strays[i], uint64(stray.Expires))
		if !stray.Call.Traits.Has(fake.Exact) {
			strays[i] = value.AppendNumbers(strays[i], stray.Node.ID)
		}
	}
	key = appendSorted(key, strays)

	processes := k.emptyParts(len(s.Processes))
	first := 0
	for i := range processes {
		processes[i] = k.appendProcess(processes[i], s, i)
		if !k.Symmetric || i+1 == len(processes) || k.Test.Jobs[i+1].Group != first {
			key = appendSorted(key, processes[first:i+1])
			first = i + 1
		}
	}
	if s.Failure != nil {
		key = append(key, s.Failure.Property...)
	}
	k.key = key
	return key
}

// appendMessages encodes the hidden messages that a process holds, or for -1 the others.
func appendMessages(key []byte, s *rules.State, process int) []byte {
	for _, m := range s.Messages {
		if m.Process == process {
			key = value.AppendNumbers(key, m.Fake+1, m.Number, m.Job+1)
			key = binary.AppendUvarint(key, uint64(m.Pause))
		}
	}
	return append(key, 0)
}

func (k *Keys) emptyParts(n int) [][]byte {
	for len(k.parts) < n {
		k.parts = append(k.parts, nil)
	}
	for i := range n {
		k.parts[i] = k.parts[i][:0]
	}
	return k.parts[:n]
}

func appendSorted(key []byte, parts [][]byte) []byte {
	if len(parts) > 1 {
		slices.SortFunc(parts, bytes.Compare)
	}
	for _, p := range parts {
		key = append(key, p...)
	}
	return key
}

// appendProcess encodes a process with its jobs.
func (k *Keys) appendProcess(key []byte, s *rules.State, i int) []byte {
	p := &s.Processes[i]
	history := p.ID
	if k.Timeless && len(p.Calls)+p.Stopped() == 0 && !p.Deadlocked && p.Orphan == nil && len(p.Jobs) == 1 && s.Jobs[i].Phase == rules.Done && s.Jobs[i].Queues == 0 {
		history = 0 // it never gets another input
	}
	key = value.AppendNumbers(key, history, len(p.Marks), len(p.Loops), int(p.Owed), value.Flags(p.Held))
	key = binary.AppendUvarint(key, p.Queues)
	key = appendMessages(key, s, i)
	if k.Lives {
		key = value.AppendNumbers(key, p.Life)
	}
	for _, m := range p.Marks {
		key = value.AppendNumbers(key, m.Call.ID, value.Flags(m.Begun, m.Arrived, m.Parked, m.Held, m.Lost, m.Answer != nil))
		if m.Answer != nil {
			key = value.AppendNumbers(key, m.Answer.ID)
		}
	}
	for _, l := range p.Loops {
		key = value.AppendNumbers(key, l.Job+1, l.Fake, l.Turns, l.Idle, len(l.Method))
		key = append(key, l.Method...)
	}
	for j := range s.Jobs {
		if job := &s.Jobs[j]; k.Test.Jobs[j].Process == i {
			key = binary.AppendUvarint(key, job.Queues)
			key = binary.AppendUvarint(key, uint64(job.Backoff))
			key = binary.AppendUvarint(key, uint64(job.Waited))
			key = value.AppendNumbers(key, int(job.Phase), int(job.Owed), job.Extra, job.Setbacks, job.Turns, value.Flags(job.Conflict, job.Received, job.Succeeded()))
		}
	}
	return key
}

// Precedes orders processes in a way that is the same in symmetric states.
func (k *Keys) Precedes(s *rules.State, a, b int) bool {
	return k.Symmetric && k.Test.Jobs[a].Group == k.Test.Jobs[b].Group &&
		bytes.Compare(k.appendProcess(nil, s, a), k.appendProcess(nil, s, b)) < 0
}
