package cluster

import (
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/validate"
)

// Schema is the name of the report's format.
const Schema = "caulk/run/v1"

// Report is the result of a run. Its JSON names are a contract: fields can be added, but never
// renamed.
type Report struct {
	Schema       string         `json:"schema"`
	Algo         string         `json:"algo"`
	Agents       int            `json:"agents"`
	Seconds      float64        `json:"seconds"`
	Operations   int            `json:"operations"`   // requests of clients
	Acknowledged int            `json:"acknowledged"` // requests with an answer
	Lost         int            `json:"lost"`         // requests without an answer
	Commits      int            `json:"commits"`
	Injected     map[string]int `json:"injected"` // numbers of faults, by the names of their flags
	Trace        Trace          `json:"trace"`
	History      *History       `json:"history"` // nil if no agent is a model.Server
	Latency      Latency        `json:"latency_ms"`
	Failures     []Failure      `json:"failures"` // in order of time; not nil
	Verdict      string         `json:"verdict"`  // valid, invalid, violated, not linearizable, failed, halted, unknown or untested

	Validation *validate.Report `json:"validation"` // the complete report of the traces
}

// Trace summarises the check of the traces.
type Trace struct {
	Steps        int               `json:"steps"`
	Valid        bool              `json:"valid"`
	FirstInvalid *validate.Problem `json:"first_invalid"`
}

// Latency contains percentiles for requests with an answer, in milliseconds.
type Latency struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
}

// The verdicts in addition to those of package validate.
const (
	NotLinearizable = "not linearizable"
	Failed          = "failed"   // the code of an agent has failed
	Halted          = "halted"   // an agent has halted
	Unknown         = "unknown"  // it is not known whether all properties hold, or whether the history is linearizable
	Untested        = "untested" // clients have sent requests, but none was answered
)

func (c *cluster) report(l *load, took time.Duration) (*Report, error) {
	validation, err := c.checkTraces()
	if err != nil {
		return nil, err
	}
	r := &Report{
		Schema: Schema, Algo: c.o.System.Name, Agents: len(c.o.System.Agents), Seconds: took.Seconds(),
		Operations: int(l.requests.Load()), Acknowledged: int(l.answered.Load()), Commits: c.commits, Injected: c.injected,
		Trace:   Trace{validation.Steps, validation.FirstInvalid == nil, validation.FirstInvalid},
		Latency: latency(l.operations), Failures: append([]Failure{}, c.failures...), Validation: validation,
	}
	if l.kind == serves {
		c.phase.Store("checking the history")
		if r.History = checkHistory(l.operations); c.o.History != nil {
			if err := drawHistory(c.o.History, l.operations); err != nil {
				return nil, err
			}
		}
	}
	r.Lost, r.Verdict = r.Operations-r.Acknowledged, r.verdict()
	if isSilent := r.Operations > 0 && r.Acknowledged == 0 && !c.hasRefused.Load(); isSilent && r.Verdict == string(validate.Valid) {
		r.Verdict = Untested
	}
	return r, nil
}

// verdict returns the most serious verdict.
func (r *Report) verdict() string {
	decided := r.History == nil || r.History.Linearizable != nil
	hasFailed := slices.ContainsFunc(r.Failures, func(f Failure) bool { return !f.Halted })
	repeatsFailure := hasFailed && r.Validation.Verdict == validate.Violated && r.Validation.Violation.Property == audit.NoPanic
	switch {
	case r.Validation.Verdict != validate.Valid && !repeatsFailure:
		return string(r.Validation.Verdict)
	case decided && r.History != nil && !*r.History.Linearizable:
		return NotLinearizable
	case hasFailed:
		return Failed
	case len(r.Failures) > 0:
		return Halted
	case !decided || r.Validation.NotJudged != "":
		return Unknown
	}
	return string(validate.Valid)
}

func latency(history []porcupine.Operation) Latency {
	var all []time.Duration
	for _, o := range history {
		if o.Return != unanswered {
			all = append(all, time.Duration(o.Return-o.Call))
		}
	}
	if len(all) == 0 {
		return Latency{}
	}
	slices.Sort(all)
	at := func(percent int) float64 { return float64(all[(len(all)-1)*percent/100].Microseconds()) / 1000 }
	return Latency{at(50), at(99)}
}
