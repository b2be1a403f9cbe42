package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// Section is a part of the end of a story.
type Section struct {
	Title   string
	Entries []Entry

	wraps bool // a long entry goes on in further rows
}

// Entry says something about an agent, or about a message between two.
type Entry struct {
	Who   string
	Parts []string // of a list
}

// Ending returns the rows that follow the steps of a violation: the last states if the run is stuck, the messages that the
// violation can be due to, and what cannot happen in a stuck run. terminal is as for Text.
func (s *Story) Ending(terminal int) (rows []string) {
	const longestRow = 240 // a state can have thousands of fields
	const mostRows = 4     // of one entry
	width := cmp.Or(terminal, longestRow)
	var sections []Section
	if s.End.Stuck != nil {
		sections = append(sections, s.LastStates())
	}
	sections = slices.Concat(sections, []Section{s.missedSection()}, s.Impasse())
	indent := strings.Repeat(" ", len(fmt.Sprint(len(s.Steps)))+3)
	who := 0
	for _, step := range s.Steps {
		who = max(who, columns(step.Who))
	}
	for _, section := range sections {
		for _, e := range section.Entries {
			who = max(who, columns(e.Who))
		}
	}
	for _, section := range sections {
		if len(section.Entries) > 0 {
			rows = append(rows, indent+section.Title)
		}
		for _, e := range section.Entries {
			lines := []string{strings.Join(e.Parts, ", ")}
			if section.wraps && len(e.Parts) > 0 {
				lines = printable.Pack(lines, max(width-len(indent)-who-len(gap), leastRoom), mostRows)
			}
			name := e.Who
			for _, line := range lines {
				rows = append(rows, clip(strings.TrimRight(indent+pad(name, who)+gap+line, " "), width))
				name = ""
			}
		}
	}
	return rows
}

// LastStates returns the state of each agent at the end, with its most telling fields first. Zero fields come last,
// but they are there, because what has never happened can be the cause.
func (s *Story) LastStates() Section {
	section := Section{Title: "in the end:"}
	if s.End.Stuck != nil {
		section.Title = "the last state, which can last for ever:"
	}
	if s.Start == nil {
		return section
	}
	var last []Local
	for _, states := range s.States() {
		last = states
	}
	telling := s.Telling()
	for i, a := range s.Agents {
		local := last[i+1]
		var parts, zeros []string
		if local.Outage != "" {
			parts = []string{local.Outage}
		}
		for _, f := range local.Select(telling[i]) {
			parts = append(parts, f.String())
		}
		for _, f := range local.Fields {
			switch {
			case slices.Contains(telling[i], f.Name):
			case f.Zero:
				zeros = append(zeros, f.String())
			default:
				parts = append(parts, f.String())
			}
		}
		section.Entries = append(section.Entries, Entry{a.Name, append(parts, zeros...)})
	}
	return section
}

// Impasse returns what cannot or need not happen at the end of a stuck run. It returns nil for other runs.
func (s *Story) Impasse() []Section {
	stuck := s.End.Stuck
	if stuck == nil {
		return nil
	}
	section := func(title string, all []Actions) Section {
		section := Section{Title: title}
		for _, a := range all {
			section.Entries = append(section.Entries, Entry{a.Who, a.Names})
		}
		return section
	}
	when := "any more"
	if len(stuck.Unfair) > 0 { // such an action can enable the others
		when = "in this state"
	}
	impossible := section("cannot happen "+when+", or would change nothing:", stuck.Impossible)
	if !slices.ContainsFunc(s.Messages, Message.IsUndelivered) {
		impossible.Entries = append(impossible.Entries, Entry{"network", []string{"the delivery of a new message, because none is on its way"}})
	}
	return []Section{impossible, section("can happen, but need not, because the action is not marked Fair:", stuck.Unfair)}
}

// Missed reports for each message whether the violation can be due to its absence: it never arrives, although it was sent before
// its receiver did something that the violation depends on. In a loop, no message is missed, because it can arrive in the next round.
func (s *Story) Missed() []bool {
	missed := make([]bool, len(s.Messages))
	if s.End.Property == "" || s.LoopFrom != nil {
		return missed
	}
	horizons := s.horizons()
	for i, m := range s.Messages {
		missed[i] = m.Arrives == 0 && m.Lost == 0 && m.Copied == 0 && m.Sent < horizons[m.To]
	}
	return missed
}

// horizons returns for each agent, by its ID, the last step that the violation depends on, or 0. That is the end for the agents whose
// states decide, and for the others the step that has sent the last message which has reached these, directly or not.
func (s *Story) horizons() []int {
	horizons := make([]int, len(s.Agents)+1)
	end := len(s.Steps)
	for i, a := range s.Agents {
		switch {
		case s.End.Stuck != nil:
			horizons[i+1] = end + 1
		case a.Decides, s.Step(end).Agent == model.ID(i+1):
			horizons[i+1] = end
		}
	}
	arrived := slices.DeleteFunc(slices.Clone(s.Messages), func(m Message) bool { return m.Arrives == 0 })
	slices.SortStableFunc(arrived, func(a, b Message) int { return b.Arrives - a.Arrives })
	for _, m := range arrived {
		if m.Arrives <= horizons[m.To] {
			horizons[m.From] = max(horizons[m.From], m.Sent)
		}
	}
	return horizons
}

// missedSection lists the Missed messages in order of sending. Of many, it prefers those to deciding agents, and then the latest.
func (s *Story) missedSection() Section {
	const most = 8
	var missed []int
	for i, isMissed := range s.Missed() {
		if isMissed {
			missed = append(missed, i)
		}
	}
	if len(missed) == 0 {
		return Section{}
	}
	rank := func(i int) int {
		if s.Agents[s.Messages[i].To-1].Decides {
			return i + len(s.Messages)
		}
		return i
	}
	slices.SortFunc(missed, func(a, b int) int { return rank(b) - rank(a) })
	listed := missed[:min(len(missed), most)]
	slices.Sort(listed)
	section, obstacle := Section{Title: "not delivered:", wraps: true}, s.Obstacles()
	short := ShortTexts(s)
	for _, i := range listed {
		m := s.Messages[i]
		remark := sentText(m.Sent)
		if why := obstacle(m); why != "" {
			remark += "; " + why
		}
		text := cmp.Or(short[m.Text], m.Text) + "  (" + remark + ")"
		section.Entries = append(section.Entries, Entry{s.Agents[m.From-1].Name + " → " + s.Agents[m.To-1].Name, []string{text}})
	}
	if more := len(missed) - len(listed); more > 0 {
		section.Entries = append(section.Entries, Entry{Who: fmt.Sprintf("and %d more", more)})
	}
	return section
}

// Obstacles returns a function that says what has kept a message from arriving: "lost by move 5, cut between node 1 and node 2".
// It returns "" if the message is merely slow.
func (s *Story) Obstacles() func(Message) string {
	downSince := map[model.ID]int{}
	for i, step := range s.Steps {
		u, isUpdated := step.Update(step.Agent)
		switch {
		case isUpdated && u.Outage == "":
			delete(downSince, step.Agent)
		case isUpdated && downSince[step.Agent] == 0:
			downSince[step.Agent] = i + 1
		}
	}
	move := func(n int) string {
		step := s.Step(n)
		switch {
		case step.IsGlobal():
			return fmt.Sprintf("move %d, %s", n, step.What)
		case step.Receives != "":
			return fmt.Sprintf("move %d, %s: %s", n, step.Who, step.What)
		}
		return fmt.Sprintf("move %d, %s %s", n, step.Who, step.What)
	}
	return func(m Message) string {
		switch {
		case m.Gone > 0 && m.Gone < m.Sent && !s.Step(m.Gone).IsGlobal():
			return "its sender has had no connection since " + move(m.Gone)
		case m.Gone > 0:
			return "lost by " + move(m.Gone)
		case m.Broken > 0:
			return "its connection broke in " + move(m.Broken)
		case m.Held > 0:
			return "held back by " + move(m.Held)
		case downSince[m.To] > 0:
			return fmt.Sprintf("the receiver is down from move %d on", downSince[m.To])
		}
		return ""
	}
}

// clip returns the beginning of a text that is too long.
func clip(text string, width int) string {
	if runes := []rune(text); len(runes) > width {
		return strings.TrimRight(string(runes[:max(width-1, 0)]), " →") + "…"
	}
	return text
}
