package report

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/validate"
)

// WriteRun writes the result of a run, with the verdict last.
func WriteRun(p *terminal.Page, r *cluster.Report, sys *model.System) {
	writeTraces(p, r.Validation, sys)
	p.Line("")
	width := titleWidth(sys)
	if r.Operations > 0 {
		p.Line("  %-*s  %8s  %s", width, "requests", grouped(r.Operations), p.Paint(terminal.Faint, fmt.Sprintf("from clients in %.1f s; %s answered, %s not", r.Seconds, grouped(r.Acknowledged), grouped(r.Lost))))
		p.Line("  %-*s  %8s  %s", width, "latency", fmt.Sprintf("%.1f", r.Latency.P50), p.Paint(terminal.Faint, fmt.Sprintf("milliseconds for half of the answers; %.1f for 99 in 100", r.Latency.P99)))
	}
	p.Line("  %-*s  %8s  %s", width, "commits", grouped(r.Commits), p.Paint(terminal.Faint, "to disk, by the nodes that reported them"))
	for _, kind := range slices.Sorted(maps.Keys(r.Injected)) {
		p.Line("  %-*s  %8s  %s", width, printable.Line(kind), grouped(r.Injected[kind]), p.Paint(terminal.Faint, "injected"))
	}
	for _, f := range r.Failures {
		p.Line("")
		what, colour := "failed", terminal.Red
		if f.Halted {
			what, colour = "halted", terminal.Yellow
		}
		p.Line("%s: %s, incarnation %d, at step %d", p.Paint(colour, what), nameOf(sys, f.Agent), f.Incarnation, f.Step)
		p.Wrap(printable.Line(f.Reason), 2)
	}
	if r.History != nil {
		writeHistory(p, r)
	}
	writeRunVerdict(p, r, sys)
}

// writeRunVerdict writes the last line of a run.
func writeRunVerdict(p *terminal.Page, r *cluster.Report, sys *model.System) {
	colour, text := terminal.Red, validityText(r.Validation, sys)
	switch r.Verdict {
	case string(validate.Valid):
		if assumed := leaseText(r.Validation); assumed != "" {
			colour, text = terminal.Yellow, text+assumed
			break
		}
		if r.History != nil {
			return // the last line says that it is linearizable
		}
		colour = terminal.Green
	case cluster.NotLinearizable:
		text = "no order of the requests explains the answers"
	case cluster.Failed:
		text = "a node failed"
	case cluster.Halted:
		colour, text = terminal.Yellow, "an agent halted"
	case cluster.Unknown:
		colour, text = terminal.Yellow, "not everything could be checked"
	case cluster.Untested:
		colour, text = terminal.Yellow, "no request was answered; if the faults are meant to cause that, use --accept untested"
	}
	p.Line("\n%s: %s", p.Paint(colour, r.Verdict), text)
}

// writeHistory writes whether the history of a run is linearizable.
func writeHistory(p *terminal.Page, r *cluster.Report) {
	p.Line("")
	switch fine := r.History.Linearizable; {
	case fine == nil:
		p.Line("The history of %s took too long to check.", plural(r.History.Operations, "operation"))
	case *fine:
		p.Line("%s: the history of %s", p.Paint(terminal.Green, "linearizable"), plural(r.History.Operations, "operation"))
	default:
		p.Line("%s: the history of %s", p.Paint(terminal.Red, "not linearizable"), plural(r.History.Operations, "operation"))
		writeUnexplained(p, r.History.Unexplained)
	}
}

// writeUnexplained shows why a history is not linearizable.
func writeUnexplained(p *terminal.Page, all []cluster.Operation) {
	if len(all) == 0 {
		return
	}
	p.Line("No order of the requests explains the last of these, of key %s:", printable.Line(all[len(all)-1].Key))
	p.Line("")
	for _, o := range all {
		what := "get  " + printable.Line(strconv.Quote(o.Value))
		if o.Put {
			what = "put  " + printable.Line(strconv.Quote(o.Value))
		}
		until := "not answered"
		if o.Answered {
			until = fmt.Sprintf("to %.4f s", o.To)
		}
		p.Line("  client %-3d  %-16s  from %.4f %s", o.Client, what, o.From, until)
	}
}

// WriteValidation writes the result of a validation, with the verdict last.
func WriteValidation(p *terminal.Page, r *validate.Report, sys *model.System) {
	writeTraces(p, r, sys)
	if r.Verdict != validate.Valid { // an explanation has followed the verdict
		p.Line("\n%s: %s", p.Paint(terminal.Red, string(r.Verdict)), validityText(r, sys))
	}
}

// validityText returns the reason for the verdict of a validation, in a few words.
func validityText(r *validate.Report, sys *model.System) string {
	switch {
	case r.FirstInvalid != nil:
		return fmt.Sprintf("step %d of %s", r.FirstInvalid.Seq, nameOf(sys, r.FirstInvalid.Agent))
	case r.Violation != nil:
		return fmt.Sprintf("%s, after step %d of %s", printable.Line(r.Violation.Property), r.Violation.Seq, nameOf(sys, r.Violation.Agent))
	}
	return "all " + plural(r.Steps, "step")
}

// writeTraces writes what the traces contain, and whether they are valid.
func writeTraces(p *terminal.Page, r *validate.Report, sys *model.System) {
	p.Line("%s\n", p.Paint(terminal.Bold, describe(sys)))
	width := titleWidth(sys)
	for _, t := range r.Traces {
		p.Line("  %-*s  %8s  %s", width, nameOf(sys, t.Agent), grouped(t.Steps), p.Paint(terminal.Faint, traceText(t)))
	}
	for _, id := range r.Outside {
		p.Line("  %-*s  %8s  %s", width, nameOf(sys, id), "", p.Paint(terminal.Faint, "a stand-in, which has no trace"))
	}
	for _, id := range r.Missing {
		p.Line("  %-*s  %8s  %s", width, nameOf(sys, id), "0", p.Paint(terminal.Faint, "steps: the trace is missing"))
	}
	p.Line("  %-*s  %8s  %s", width, "steps", grouped(r.Steps), p.Paint(terminal.Faint, fmt.Sprintf("executed again, %s of them durable", grouped(r.Done))))
	p.Line("  %-*s  %8s  %s", width, "received", grouped(r.Received), p.Paint(terminal.Faint, receivedText(r)))
	if len(r.Properties) > 0 {
		p.Line("")
	}
	var rows [][]string
	for _, q := range r.Properties {
		rows = append(rows, []string{printable.Line(q.Name), q.Kind, q.Verdict, p.Paint(terminal.Faint, "tested after "+plural(q.Tested, "step"))})
	}
	p.Table("llll", rows)
	for _, line := range append(unjudgedLines(r), assumedLines(r)...) {
		p.Wrap(line, 2)
	}
	if r.NotJudged != "" {
		p.Line("")
		p.Wrap("The properties were evaluated after "+plural(r.Judged, "step")+" only: "+printable.Line(r.NotJudged)+".", 0)
	}
	if r.JudgedFrom != nil {
		p.Wrap("All states are known at "+printable.Line(r.JudgedFrom.String())+".", 0)
	}
	for _, note := range r.Notes {
		p.Line("")
		p.Wrap("note: "+printable.Line(note), 0)
	}
	p.Line("")
	writeValidity(p, r, sys)
}

func nameOf(sys *model.System, id model.ID) string { return printable.Line(sys.NameOf(id)) }

// titleWidth returns the width of the first column of the counts, which has the names of the agents.
func titleWidth(sys *model.System) int {
	width := len("agent 100")
	for _, id := range sys.Population() {
		width = max(width, utf8.RuneCountInString(sys.NameOf(id)))
	}
	return width
}

func traceText(t validate.Trace) string {
	text := fmt.Sprintf("steps in %s; ", plural(t.Incarnations, "incarnation"))
	switch t.Ends {
	case "stopped":
		text += "the node stopped normally"
	case "cut":
		text += "the trace ends in the middle of a line"
	default:
		text += "the node did not stop normally"
	}
	if !t.Begins {
		text += "; the beginning of the trace is missing"
	}
	if t.Gaps > 0 {
		text += fmt.Sprintf("; steps are missing in %s", plural(t.Gaps, "place"))
	}
	return text
}

func receivedText(r *validate.Report) string {
	if r.Assumed == 0 {
		return "messages, by durable steps; all of them were sent"
	}
	return fmt.Sprintf("messages, by durable steps; no trace shows whether %s of them were sent", grouped(r.Assumed))
}

// writeLastMoves writes the last moves before a violation, or with --verbose all.
func writeLastMoves(p *terminal.Page, sys *model.System, path []trace.Step) {
	const most = 20
	told := storyOf(sys, path)
	if p.Verbose || len(path) <= most {
		writeMoves(p, told)
		return
	}
	p.Line("The last %d of %s; --verbose shows all:\n", most, plural(len(path), "move"))
	for _, row := range rowsOf(p, told)[len(path)-most:] {
		p.Line("%s", row)
	}
}

// writeValidity writes the verdict, and the step or the path that explains it.
func writeValidity(p *terminal.Page, r *validate.Report, sys *model.System) {
	switch {
	case r.FirstInvalid != nil:
		f := r.FirstInvalid
		move := ": " + printable.Line(f.Move)
		if f.Move == "" {
			move = ", is due"
		}
		p.Line("%s: %s: step %d of %s, incarnation %d%s", p.Paint(terminal.Red, string(r.Verdict)), f.Place, f.Seq, nameOf(sys, f.Agent), f.Incarnation, move)
		p.Wrap(printable.Line(f.Reason), 2)
		if f.Expected != "" {
			p.Wrap("expected: "+printable.Line(f.Expected), 2)
		}
	case r.Violation != nil:
		v := r.Violation
		if v.NoPath != "" {
			if len(v.Moves) > 0 {
				p.Line("The last %s, in the order of the check:", plural(len(v.Moves), "move"))
				p.Line("")
				writeMoves(p, walk.Unrepeated(sys, v.Moves))
				p.Line("")
			}
			p.Wrap("There is no path to replay: "+printable.Line(v.NoPath)+".", 0)
			p.Line("")
		} else {
			writeLastMoves(p, sys, v.Path)
			p.Line("")
		}
		writeDetails(p, v.Reason)
		p.Line("%s: %s: %s", p.Paint(terminal.Red, string(r.Verdict)), printable.Line(v.Property), printable.Line(printable.FirstLine(v.Reason)))
		p.Wrap(fmt.Sprintf("after step %d of %s, incarnation %d: %s", v.Seq, nameOf(sys, v.Agent), v.Incarnation, v.Place), 2)
	case uncheckedText(r, sys)+leaseText(r) != "":
		p.Line("%s: a behaviour of the model, in all %s%s", p.Paint(terminal.Yellow, string(r.Verdict)), plural(r.Steps, "step"), uncheckedText(r, sys)+leaseText(r))
	default:
		p.Line("%s: a behaviour of the model, in all %s", p.Paint(terminal.Green, string(r.Verdict)), plural(r.Steps, "step"))
	}
}

// uncheckedText returns the clauses that say what a valid verdict does not cover.
func uncheckedText(r *validate.Report, sys *model.System) (text string) {
	var agents []string
	for _, id := range r.Missing {
		agents = append(agents, nameOf(sys, id))
	}
	if len(agents) > 0 {
		text = "; nothing is known of " + printable.Enumerate(agents, "and")
	}
	if len(r.Notes) > 0 {
		text += "; but no search has tried what the notes name"
	}
	switch {
	case !HasJudged(r):
		return text + "; no property was judged"
	case r.JudgedFrom != nil:
		text += "; properties were judged only where all states are known"
	case r.NotJudged != "":
		return text + "; not all properties were evaluated to the end"
	}
	var names []string
	for i, q := range r.Properties {
		kind := sys.Properties[i].Kind
		isOfWholeRuns := kind == model.KindAtEnd || kind.Liveness() // no trace decides these
		if q.NotJudged != "" && !isOfWholeRuns {
			names = append(names, strconv.Quote(printable.Line(q.Name)))
		}
	}
	if len(names) > 0 {
		text += "; not judged: " + printable.Enumerate(names, "and")
	}
	return text
}

// HasJudged reports whether the traces decide any property.
func HasJudged(r *validate.Report) bool {
	return slices.ContainsFunc(r.Properties, func(q validate.Property) bool { return q.NotJudged == "" })
}

// leaseText returns the clause for a verdict that rests on expiries which no trace has, or "".
func leaseText(r *validate.Report) string {
	if assumedLines(r) == nil {
		return ""
	}
	return "; assuming the expiries named above"
}

// assumedLines says of each property what has kept the recorded steps from deciding it.
func assumedLines(r *validate.Report) (lines []string) {
	for _, q := range r.Properties {
		outcome := "would be violated"
		if q.Kind == model.KindSometimes.String() {
			outcome = "would be reached"
		}
		if clause := r.Assumes[q.Name]; clause != "" {
			lines = append(lines, printable.Line(fmt.Sprintf(`"%s" %s, but %s`, q.Name, outcome, clause)))
		}
	}
	if clause := r.Assumes[audit.NoPanic]; clause != "" {
		lines = append(lines, printable.Line("the observer would panic, but "+clause))
	}
	return lines
}

// unjudgedLines says of each property why it is not judged, unless the reason holds for all.
func unjudgedLines(r *validate.Report) (lines []string) {
	for _, q := range r.Properties {
		if q.NotJudged != "" && q.NotJudged != r.NotJudged {
			lines = append(lines, printable.Line(fmt.Sprintf(`"%s" is not judged: %s`, q.Name, q.NotJudged)))
		}
	}
	return lines
}
