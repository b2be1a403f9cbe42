// Package oldpath executes the paths of release 02006a8 under today's rules.
//
// In that release, each fake and then each process was an agent, and calls and answers were messages. Jobs
// began and ended, and time passed, without a move. The result is always an execution of package rules, so a
// violation in it is real. Its absence proves nothing.
package oldpath

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/trace"
)

// Is reports whether a path of a service is an old one. Today a service is a single agent.
func Is(p trace.Path) bool {
	if p.Setting != nil {
		return p.Setting.Agents > 1
	}
	return slices.ContainsFunc(p.Steps, func(s trace.Step) bool { return !strings.HasSuffix(s.Label, " 1") })
}

// event is a move of an old path.
type event struct {
	kind  kind
	agent int    // from 0: the fakes, then the processes
	text  string // the name of a job or of a tick; of a call, as in process.Operation
	nth   int    // of a timeout: the index among the open calls of the process

	// Of a request or an answer. A list of labels has no id, and no text.
	fake   int
	method string
	id     *callID
}

type kind int

const (
	unknown kind = iota
	request      // a call reaches its fake
	answer
	closed // a fake learns of a crash
	crash
	timeout
	begin
	loseAck
	tick
)

// callID identifies a call in its process.
type callID struct {
	job int // index in the test; -1: New
	try int // from 0
	n   int // in the attempt, from 1
}

func (a callID) compare(b callID) int { return cmp.Or(a.job-b.job, a.try-b.try, a.n-b.n) }

const quoted = `("(?:[^"\\]|\\.)*")`

var (
	messageLabel = regexp.MustCompile(`(?s)^\{(.*?);(\d+)->(\d+)[;}]`)
	actionLabel  = regexp.MustCompile(`(?s)^(.*) (\d+)$`)
	actionName   = regexp.MustCompile(`(?s)^(Restart|timeout|begin|acknowledgement lost)(?: of (.*))?$`)
	messageBody  = regexp.MustCompile(`^Message\{CallID: \{Attempt: \{Job: (\d+), Try: (\d+)\}, N: (\d+)\}, ` +
		`CallText: \{Fake: ` + quoted + `, Name: ` + quoted + `, Args: ` + quoted)
)

// parse reads a step of a test with so many fakes and processes.
func parse(step trace.Step, fakes, processes int) event {
	var e event
	if m := messageLabel.FindStringSubmatch(step.Label); m != nil {
		e = parseMessage(m[1], number(m[2])-1, number(m[3])-1, step.Body)
	} else if m := actionLabel.FindStringSubmatch(step.Label); m != nil {
		e = parseAction(m[1], number(m[2])-1, fakes)
	}
	if e.agent < 0 || e.agent >= fakes+processes || e.agent < fakes != (e.kind == tick) {
		return event{}
	}
	return e
}

func parseMessage(name string, from, to int, body string) event {
	e := event{kind: request, agent: from, fake: to, method: name}
	if from < to {
		e = event{kind: answer, agent: to, fake: from, method: strings.TrimPrefix(name, "answer to ")}
	}
	if name == "connection closed" {
		e.kind = closed
	}
	if m := messageBody.FindStringSubmatch(body); m != nil {
		e.id = &callID{number(m[1]) - 1, number(m[2]), number(m[3])}
		e.method = unquote(m[5])
		e.text = strings.TrimSpace(unquote(m[4]) + "." + e.method + " " + unquote(m[6]))
	}
	return e
}

func parseAction(name string, agent, fakes int) event {
	if agent < fakes {
		return event{kind: tick, agent: agent, text: name}
	}
	m := actionName.FindStringSubmatch(name)
	if m == nil {
		return event{}
	}
	kinds := map[string]kind{"Restart": crash, "timeout": timeout, "begin": begin, "acknowledgement lost": loseAck}
	return event{kind: kinds[m[1]], agent: agent, text: m[2], nth: max(number(strings.TrimPrefix(m[2], "open call ")), 1) - 1}
}

// isTick reports whether an old name can mean a tick. Caches and queues had one tick, for their first entry,
// where they now have one for each.
func isTick(old, name string) bool {
	return old == name ||
		old == "evicts its first entry" && strings.HasPrefix(name, "evicts ") ||
		old == "makes a message visible again" && strings.HasSuffix(name, " visible again")
}

// number and unquote ignore errors: their result then matches nothing.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func unquote(text string) string {
	text, _ = strconv.Unquote(text)
	return text
}
