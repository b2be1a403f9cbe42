package cases

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// mirror is a server of a replicated log. The log itself is a variable of the setup, so only a planted bug can harm it.
type mirror struct {
	id     int
	bug    string
	log    *[]logRecord
	copied []logRecord
}

type logRecord struct{ key, value string }

func startMirrors(w *sim.World, bug string) *sim.Servers[*mirror] {
	var log []logRecord
	return sim.Start(w, 3, func(n *sim.Node) (*mirror, error) {
		m := &mirror{id: n.ID, bug: bug, log: &log}
		m.recover()
		go func() {
			for bug != "stays behind" || n.ID != 2 {
				time.Sleep(300 * time.Millisecond)
				m.copied = slices.Clone(log)
			}
		}()
		return m, nil
	})
}

func (m *mirror) recover() {
	log := *m.log
	last := len(log) - 1
	if last < 0 {
		return
	}
	switch m.bug {
	case "loses a write":
		if log[last].value != "" {
			*m.log = log[:last]
		}
	case "loses deletes":
		*m.log = slices.DeleteFunc(log, func(r logRecord) bool { return r.value == "" })
	case "reorders":
		slices.Reverse(log)
	case "repeats":
		*m.log = append(log, log[last])
	case "tears":
		log[last].value = log[last].value[:len(log[last].value)/2]
	}
}

var errTimeout = errors.New("timeout")

func travel() { time.Sleep(rand.N(20 * time.Millisecond)) }

// put has every outcome that a workload allows.
func (m *mirror) put(key, value string) error {
	commit := func() { *m.log = append(*m.log, logRecord{key, value}) }
	travel()
	defer travel()
	switch outcome := rand.N(8); {
	case outcome == 0, m.bug == "fills up" && len(*m.log) > 2:
		return errTimeout
	case outcome == 1:
		time.AfterFunc(rand.N(2*time.Second), commit)
		return errTimeout
	case outcome == 2:
		if m.bug == "commits what it rejects" {
			commit()
		}
		return fmt.Errorf("busy: %w", workload.ErrRejected)
	}
	commit()
	if m.bug == "commits twice" {
		time.Sleep(300 * time.Millisecond)
		commit()
	}
	return nil
}

func (m *mirror) records() ([]logRecord, error) {
	travel()
	defer travel()
	switch {
	case m.bug == "rejects all reads", m.bug == "" && m.id == 1:
		return nil, workload.ErrRejected
	case m.bug == "cannot read" && m.id == 3:
		return nil, errTimeout
	case m.bug == "reads its copy", m.bug == "stays behind":
		return m.copied, nil
	}
	return slices.Clone(*m.log), nil
}

func (m *mirror) get(key string) (value string, err error) {
	records, err := m.records()
	for _, r := range records {
		if r.key == key {
			value = r.value
		}
	}
	return value, err
}

func (m *mirror) entries() (entries []string, err error) {
	records, err := m.records()
	for _, r := range records {
		entries = append(entries, r.value)
	}
	return entries, err
}

func (m *mirror) delete(key string) error   { return m.put(key, "") }
func (m *mirror) append(entry string) error { return m.put("", entry) }
func (m *mirror) change(arg int) error      { return m.append(fmt.Sprint(arg)) }
func (m *mirror) state() (string, error)    { return fmt.Sprint(m.copied), nil }

type mirrorWorkload interface{ AddTo(*sim.Servers[*mirror]) }

var workloads = map[string]mirrorWorkload{
	"kv":           workload.KV[*mirror]{Put: (*mirror).put, Get: (*mirror).get, Delete: (*mirror).delete, Padding: 100},
	"linearizable": workload.KV[*mirror]{Put: (*mirror).put, Get: (*mirror).get, Delete: (*mirror).delete, Linearizable: true, Times: 20},
	"set":          workload.Log[*mirror]{Append: (*mirror).append, Read: (*mirror).entries},
	"log":          workload.Log[*mirror]{Append: (*mirror).append, Read: (*mirror).entries, Ordered: true, Unique: true},
	"replicas":     workload.Replicas[*mirror]{Change: (*mirror).change, State: (*mirror).state},
}

func onMirrors(load mirrorWorkload, bug string) func(*sim.World) {
	return func(w *sim.World) { load.AddTo(startMirrors(w, bug)) }
}

func TestWorkloadsFindBugs(t *testing.T) {
	for _, c := range []struct{ workload, bug, property, reason string }{
		{"kv", "loses a write", "no write is lost", `returns \w+, although .*put\(\w+, v\d+\) was acknowledged`},
		{"kv", "loses deletes", "no write is lost", `returns v\d+, although the later delete\(.\) was`},
		{"kv", "reorders", "no write is lost", `was acknowledged`},
		{"kv", "stays behind", "no write is lost", `node 2: get\(\w+\) returns nothing`},
		{"kv", "tears", "no value is invented", `never put`},
		{"kv", "commits what it rejects", "no value is invented", `that put was rejected`},
		{"kv", "fills up", "writes succeed", `timeout`},
		{"kv", "cannot read", "reads succeed", `node 3: get\(y\): timeout`},
		{"kv", "rejects all reads", "reads succeed", `no node answers`},
		{"linearizable", "reads its copy", "linearizable", `get\([xy]\) returns`},
		{"linearizable", "loses deletes", "linearizable", `although the later delete`},
		{"linearizable", "commits twice", "linearizable", `after another get has returned`},
		{"set", "loses a write", "no entry is lost", `e\d+ is missing`},
		{"set", "stays behind", "no entry is lost", `node 2: last\d is missing`},
		{"set", "tears", "no entry is invented", `never appended`},
		{"set", "commits what it rejects", "no entry is invented", `that append was rejected`},
		{"set", "fills up", "writes succeed", `timeout`},
		{"log", "reorders", "entries are in order", `has e\d+ before e\d+, which was acknowledged`},
		{"log", "repeats", "no entry comes twice", `has e\d+ twice`},
		{"replicas", "stays behind", "replicas converge", `node 2 has "\[\]", but node 1 has`},
	} {
		t.Run(c.workload+"/"+c.bug, func(t *testing.T) {
			o := only(sim.Crashes, 1000)
			o.Recovery = 4 * time.Second
			r := violates(t, o, c.property, onMirrors(workloads[c.workload], c.bug))
			if !regexp.MustCompile(c.reason).MatchString(r.Reason) {
				t.Errorf("the reason does not match %s", c.reason)
			}
		})
	}
}

// A bug in this table breaks no promise of its workload.
func TestWorkloadsRaiseNoFalseAlarm(t *testing.T) {
	for _, c := range []struct{ workload, bug string }{
		{"kv", "reads its copy"}, {"linearizable", ""}, {"set", "reorders"}, {"set", "repeats"}, {"log", "reads its copy"}, {"replicas", ""},
	} {
		t.Run(c.workload+"/"+c.bug, func(t *testing.T) {
			o := only(sim.AllFaults, longtest.Scale(200, 10_000))
			o.Lost = 1
			t.Log(passes(t, o, onMirrors(workloads[c.workload], c.bug)).Text)
		})
	}
}

func TestLogComparesTheOrderOfNodes(t *testing.T) {
	violates(t, only(0, 50), "entries are in order", func(w *sim.World) {
		var logs [2][]string
		start := time.Now()
		workload.Log[int]{
			Ordered: true,
			Append: func(_ int, entry string) error {
				logs[0] = append(logs[0], entry)
				if time.Since(start) >= 2*time.Second { // the last append
					logs[1] = append(logs[1], entry)
					return nil
				}
				logs[1] = slices.Insert(logs[1], 0, entry)
				time.Sleep(time.Until(start.Add(2 * time.Second))) // these appends overlap
				return nil
			},
			Read: func(i int) ([]string, error) { return logs[i], nil },
		}.AddTo(sim.Start(w, 2, func(n *sim.Node) (int, error) { return n.ID - 1, nil }))
	}, "but node 1 has returned them in the other order")
}

func TestWorkloadsThatCheckNothing(t *testing.T) {
	for text, load := range map[string]mirrorWorkload{
		`"delete is acknowledged" is never`: workload.KV[*mirror]{Put: (*mirror).put, Get: (*mirror).get, Delete: func(*mirror, string) error { return errTimeout }},
		`a changed state" is never`:         workload.Replicas[*mirror]{Change: (*mirror).change, State: func(*mirror) (string, error) { return "fine", nil }},
		"needs Put and Get":                 workload.KV[*mirror]{},
		"needs Append and Read":             workload.Log[*mirror]{},
		"needs Change":                      workload.Replicas[*mirror]{},
	} {
		t.Run(text, func(t *testing.T) { refused(t, only(0, 20), onMirrors(load, ""), text) })
	}
}
