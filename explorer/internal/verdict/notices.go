package verdict

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// noteIgnoredNotices adds a note for each type of agents whose method Disconnected is never called.
// That can explain a violation as well as hide one.
func (j *judge) noteIgnoredNotices() {
	for _, node := range j.sys.Agents {
		clause := audit.IgnoredNotices(node)
		if j.sys.Network != model.TCP && call.HasDisconnected(node) {
			clause = fmt.Sprintf("has a method Disconnected, which is never called, because the network is %s: only tcp has connections", j.sys.Network)
		}
		if clause == "" {
			continue
		}
		note := aboutAgent(node, clause)
		if !slices.Contains(j.Notes, note) {
			j.Notes = append(j.Notes, note)
		}
	}
}

func aboutAgent(node model.Node, clause string) string {
	return fmt.Sprintf("the agent %s %s", audit.AgentType(node), clause)
}

// checkIgnoredNotices adds a caveat for each type of agents that would be told of breaks, if its
// method Disconnected were declared correctly. It has the text of the note, so a report prints it once.
func (j *judge) checkIgnoredNotices() {
	for _, node := range j.sys.Agents {
		if clause := audit.IgnoredNotices(node); clause != "" && call.CanBreak(j.sys) {
			j.addAbout(Caveat{Kind: IgnoredNotices, Subject: fmt.Sprint(audit.AgentType(node))}, "%s", aboutAgent(node, clause))
		}
	}
}

// noteNotices says if Disconnected has never run.
func (j *judge) noteNotices() {
	if !call.CanNotice(j.sys) || j.Evidence.HasNoticed {
		return
	}
	note := "the method Disconnected never ran" + j.extent()
	if !canBreakAlone(j.sys) {
		note += ": allow a fault that breaks a connection, such as a disconnect"
	}
	j.Notes = append(j.Notes, note)
}

// canBreakAlone reports whether a connection can break whose ends keep running.
func canBreakAlone(sys *model.System) bool {
	return slices.ContainsFunc(model.Faults(), func(f model.Fault) bool { return !f.OfAgents() && f.Allowed(sys) })
}

// assumptionAboutBreaks returns what the user's model.System.MaxBehind leaves out, and what the method
// Disconnected relies on, or "".
func (d *Decision) assumptionAboutBreaks(sys *model.System) string {
	limit, isBinding := sys.Behind()
	isAssumed := isBinding && sys.MaxBehind != nil && !d.IsWithoutLimit
	text := "a connection breaks at both ends at once"
	if limit > 0 {
		text = fmt.Sprintf("no agent is more than %s behind its peer", printable.Plural(int64(limit), "connection"))
	}
	switch canNotice := call.CanNotice(sys); {
	case isAssumed && canNotice:
		return text + ", and Disconnected runs before the next one delivers"
	case isAssumed:
		return text
	case canNotice:
		return "Disconnected runs before the next connection delivers"
	}
	return ""
}
