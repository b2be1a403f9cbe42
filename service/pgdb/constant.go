package pgdb

import (
	"runtime"
	"slices"

	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// The schema never changes. So a statement that is only prepared, reads only the catalog, or repeats a definition has the same
// result in every state, and needs no call. A constructor that migrates sends hundreds of them. An error does need a call, since it
// aborts the transaction.

// answerAlone returns the results of statements, if all of them are constant.
func (c *conn) answerAlone(statements []statement) ([]oracle.Result, bool) {
	var results []oracle.Result
	for _, s := range statements {
		result, ok := c.constantResult(s)
		if !ok {
			return nil, false
		}
		results = append(results, result)
	}
	if slices.ContainsFunc(statements, func(s statement) bool { return !s.OnlyDescribe }) {
		yield()
	}
	return results, true
}

// yield lets the other goroutines of the process run, as they do during a call. Otherwise, they would wait through a long series of
// statements until the runtime happens to preempt it, and replays would differ. Now and then, one Gosched returns before they have run.
func yield() {
	runtime.Gosched()
	runtime.Gosched()
}

func (c *conn) constantResult(s statement) (oracle.Result, bool) {
	if s.OnlyDescribe && !c.isConfigured {
		t, err := c.engine.Step(c.engine.Start(), 0, oracle.Event{Settings: c.settings, Statement: s})
		if err != nil {
			return oracle.Result{}, false
		}
		return t.Result, t.Result.Code == ""
	}
	if result, ok := c.repeat(s); ok {
		return result, true
	}
	if c.status == oracle.Idle && !c.holds && !c.listens {
		return c.engine.AskCatalog(c.settings, s)
	}
	return oracle.Result{}, false
}

func (c *conn) repeat(s statement) (oracle.Result, bool) {
	if s.OnlyDescribe || c.isConfigured || c.status == oracle.Failed {
		return oracle.Result{}, false
	}
	return c.engine.Repeat(c.settings, s)
}

// repetitionSQL stands for some repeated definitions in a row, in a request that has other statements, too.
const repetitionSQL = "SELECT /* repeated definitions */"

// repetitions are the results of the definitions that each stand-in of a request replaces, by its index.
type repetitions map[int][]oracle.Result

// replaceRepetitions returns the statements that the server gets.
func (c *conn) replaceRepetitions(statements []statement) (sent []statement, replaced repetitions) {
	if slices.ContainsFunc(statements, func(s statement) bool { return c.engine.Analyze(s.SQL).Configures() }) {
		return statements, nil
	}
	replaced = repetitions{}
	for _, s := range statements {
		result, ok := c.repeat(s)
		if !ok {
			sent = append(sent, s)
			continue
		}
		if replaced[len(sent)-1] == nil {
			sent = append(sent, statement{SQL: repetitionSQL})
		}
		replaced[len(sent)-1] = append(replaced[len(sent)-1], result)
	}
	return sent, replaced
}

// restore returns the results that the client expects.
func (r repetitions) restore(results []oracle.Result) (all []oracle.Result) {
	for i, result := range results {
		if r[i] != nil && result.Code == "" {
			all = append(all, r[i]...)
		} else {
			all = append(all, result)
		}
	}
	return all
}
