package dataflow

import "slices"

// An open transaction has the output between two snapshots. It stays open until the broker has confirmed its commit.
type openTransaction struct {
	Request    prepare
	IsPrepared bool
}

// A snapshot is a worker's part of a checkpoint. The worker reports it when its files and transactions are durable.
type snapshot struct {
	ID   int
	Part part
}

func (s *workerState) newTable(content counts) table {
	s.LastTable++
	return table{fileName{Attempt: s.Plan.Attempt, Worker: s.Self, Number: s.LastTable}, content}
}

// startCompaction begins to merge the present tables in the background.
func startCompaction(s workerState) (workerState, []message, bool) {
	if s.Compacting > 0 || len(s.Tables) < 2 {
		return s, nil, false
	}
	s.Compacting = len(s.Tables)
	return s, nil, true
}

// finishCompaction replaces the merged tables by one, which the next snapshot uploads.
func (a worker) finishCompaction(s workerState) (workerState, []message, bool) {
	if s.Compacting == 0 {
		return s, nil, false
	}
	result := []table{s.newTable(merged(s.Tables[:s.Compacting]))}
	newer := s.Tables[s.Compacting:]
	s.Tables = slices.Concat(result, newer)
	if a.mistake == compactedTableLast {
		s.Tables = slices.Concat(newer, result)
	}
	s.Compacting = 0
	return s, nil, true
}

// takeSnapshot also repeats the unanswered requests of earlier snapshots, because the new one builds on them.
func (s workerState) takeSnapshot() (workerState, []message) {
	if len(s.Changes) > 0 {
		t := s.newTable(s.Changes)
		s.Tables = append(slices.Clone(s.Tables), t)
		s.Changes = nil
	}
	if len(s.Output) > 0 {
		name := transactionName{Attempt: s.Plan.Attempt, Worker: s.Self, Checkpoint: s.Barrier}
		s.Open = append(slices.Clone(s.Open), openTransaction{Request: prepare{name, s.Output}})
		s.Output = nil
	}
	var p part
	var sent []message
	for _, t := range s.Tables {
		p.Files = append(p.Files, t.Name)
		if !s.Stored[t.Name] {
			sent = append(sent, message{To: storeID, Body: upload{t}})
		}
	}
	for _, t := range s.Open {
		p.Transactions = append(p.Transactions, t.Request.Name)
		if !t.IsPrepared {
			sent = append(sent, message{To: brokerID, Body: t.Request})
		}
	}
	s.Snapshots = append(slices.Clone(s.Snapshots), snapshot{s.Barrier, p})
	s, acks := s.report()
	return s, append(sent, acks...)
}

func (s workerState) onUploaded(name fileName) (workerState, []message) {
	if s.Phase != running {
		return s, nil
	}
	s.Stored = with(s.Stored, name, true)
	return s.report()
}

func (s workerState) onPrepared(name transactionName) (workerState, []message) {
	i := slices.IndexFunc(s.Open, func(t openTransaction) bool { return t.Request.Name == name })
	if i < 0 {
		return s, nil
	}
	s.Open = slices.Clone(s.Open)
	s.Open[i].IsPrepared = true
	return s.report()
}

// report acknowledges the snapshots that have become durable.
func (s workerState) report() (workerState, []message) {
	var waiting []snapshot
	var sent []message
	for _, snap := range s.Snapshots {
		if s.isDurable(snap.Part) {
			sent = append(sent, message{To: coordinatorID, Body: ack(snap)})
		} else {
			waiting = append(waiting, snap)
		}
	}
	s.Snapshots = waiting
	return s, sent
}

func (s workerState) isDurable(p part) bool {
	for _, t := range s.Open {
		if !t.IsPrepared && slices.Contains(p.Transactions, t.Request.Name) {
			return false
		}
	}
	return !slices.ContainsFunc(p.Files, func(name fileName) bool { return !s.Stored[name] })
}

// onCompleted commits the output that a checkpoint covers. That includes the output for earlier checkpoints, which may
// have been given up, or whose notices may be lost.
func (s workerState) onCompleted(id int) (workerState, []message) {
	var names []transactionName
	for _, t := range s.Open {
		if t.Request.Name.Checkpoint <= id {
			names = append(names, t.Request.Name)
		}
	}
	if len(names) == 0 {
		return s, nil
	}
	return s, send(brokerID, commit{names})
}

func (a worker) onCommitted(s workerState, names []transactionName) workerState {
	if a.mistake == forgetsByPosition {
		s.Open = s.Open[min(len(s.Open), len(names)):]
		return s
	}
	s.Open = slices.DeleteFunc(slices.Clone(s.Open), func(t openTransaction) bool { return slices.Contains(names, t.Request.Name) })
	return s
}
