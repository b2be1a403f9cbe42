package figure

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

func update(agent model.ID, label string, namesAndTexts ...string) story.Update {
	u := story.Update{Agent: agent, Local: story.Local{Label: label}}
	for i := 0; i < len(namesAndTexts); i += 2 {
		u.Fields = append(u.Fields, story.Field{Name: namesAndTexts[i], Text: namesAndTexts[i+1], Kind: canonical.Constant})
	}
	return u
}

// failover is a write that is lost, because the primary answers before the backup has it.
func failover() *story.Story {
	return &story.Story{
		Setting: "--network bag",
		Agents: []story.Agent{
			{Name: "replica 1", Role: "replica", Type: "replica"}, {Name: "replica 2", Role: "replica", Type: "replica", Decides: true},
			{Name: "client", Role: "client", Type: "client", HasLabel: true, InLabel: []string{"Phase"}},
		},
		Start: &story.Step{Updates: []story.Update{
			update(1, "", "Role", "Primary", "Peer", "2", "Value", "0"), update(2, "", "Role", "Backup", "Peer", "1", "Value", "0"), update(3, "W", "Phase", "Writing"),
		}},
		Steps: []story.Step{
			{Kind: model.Deliver.String(), Agent: 1, Who: "client → replica 1", What: "Put", Receives: "Put", Sends: []string{"Replicate"},
				Changes: []string{"Value 0 → 1"}, Changed: []string{"Value"}, Updates: []story.Update{update(1, "", "Value", "1")}},
			{Kind: model.Act.String(), Action: "call 1 by", Agent: 3, Who: "client", What: "call 1",
				Changes: []string{"Phase Writing → Reading"}, Changed: []string{"Phase"}, Updates: []story.Update{update(3, "R", "Phase", "Reading")}},
			{Kind: model.Act.String(), Action: "take over", Agent: 2, Who: "replica 2", What: "take over",
				Changes: []string{"Role Backup → Solo"}, Changed: []string{"Role"}, Updates: []story.Update{update(2, "", "Role", "Solo")}},
		},
		Messages: []story.Message{{From: 3, To: 1, Kind: "Put", Text: "Put", Arrives: 1}, {From: 1, To: 2, Kind: "Replicate", Text: "Replicate", Sent: 1}},
		End:      story.End{Property: "durable"},
	}
}

// rows returns the boxes and the arrows of a path as text. A star marks a changed cell.
func rows(f Figure) (rows []string) {
	for i, b := range f.Boxes {
		if i > 0 {
			rows = append(rows, strings.Join(f.Arrows[i-1].Lines, "; "))
		}
		var cells []string
		for _, c := range b.Cells {
			text := strings.Join(c.Lines, ", ")
			if c.IsChanged {
				text += "*"
			}
			cells = append(cells, text)
		}
		rows = append(rows, strings.Join(cells, " | "))
	}
	return rows
}

// Agents of a role have the same columns, no cell repeats a label, and no arrow repeats a cell.
func TestThePathIsATable(t *testing.T) {
	want := []string{
		"Role: Primary | Value: 0 | Role: Backup | Value: 0 | W",
		"1. client → replica 1: Put; sends Replicate to replica 2 (not delivered)",
		"Role: Primary | Value: 1* | Role: Backup | Value: 0 | W",
		"2. client: call 1; Phase Writing → Reading",
		"Role: Primary | Value: 1 | Role: Backup | Value: 0 | R*",
		"3. replica 2: take over",
		"Role: Primary | Value: 1 | Role: Solo* | Value: 0 | R",
	}
	if diff := cmp.Diff(want, rows(OfPath(failover()))); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestACollectionHasAColumnUnlessTheLabelTellsItsValue(t *testing.T) {
	for label, want := range map[string]string{"R": "R*", "W": "W | Phase: [2]*"} {
		s := failover()
		for i, u := range []*story.Update{&s.Start.Updates[2], &s.Steps[1].Updates[0]} {
			u.Fields = []story.Field{{Name: "Phase", Text: []string{"[1]", "[2]"}[i], Kind: canonical.Collection}}
		}
		s.Steps[1].Updates[0].Label = label
		if got := rows(OfPath(s))[4]; !strings.HasSuffix(got, "Value: 0 | "+want) {
			t.Errorf("the row is %s, want %s at its end", got, want)
		}
	}
}

// A cell with a long value is cut, so the arrow must say what has changed.
func TestChangesAreNotCut(t *testing.T) {
	s := failover()
	s.Steps[0].Changes, s.Steps[0].Updates = []string{"Value[99] 0 → 1"}, []story.Update{update(1, "", "Value", strings.Repeat("0, ", 99)+"1")}
	if got := OfPath(s).Arrows[0].Lines[1]; got != "Value[99] 0 → 1" {
		t.Errorf("the arrow says %q", got)
	}
}

func TestALoopHasAnArrowBack(t *testing.T) {
	s := failover()
	s.LoopFrom = new(1)
	arrows := OfPath(s).Arrows
	if diff := cmp.Diff(Arrow{From: 3, To: 1, Style: Marked, IsBack: true}, arrows[len(arrows)-1]); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestRolesOfAPath(t *testing.T) {
	f := RolesOfPath(failover())
	var got []string
	for _, a := range f.Arrows {
		got = append(got, f.Boxes[a.From].Title+" → "+f.Boxes[a.To].Title+": "+strings.Join(a.Lines, "; "))
	}
	want := []string{
		"role client → Writing: start, sends Put", "Writing → Reading: call 1 [2]",
		"role replica → Backup: start", "Backup → Solo: take over [3]", "role replica → Primary: start",
	}
	if diff := cmp.Diff(want, got); diff != "" || !strings.HasSuffix(f.Setting, " is --network bag") {
		t.Errorf("%s; -want +got:\n%s", f.Setting, diff)
	}
}

// wide returns failover with so many further fields in each replica: F0, F1 and so on.
func wide(fields int) (s *story.Story, names []string) {
	s = failover()
	for i := range fields {
		f := story.Field{Name: fmt.Sprint("F", i), Text: strings.Repeat("x", CellWidth)}
		names = append(names, f.Name)
		for _, u := range []*story.Update{&s.Start.Updates[0], &s.Start.Updates[1], &s.Steps[0].Updates[0]} {
			u.Fields = append(u.Fields, f)
		}
	}
	return s, names
}

func TestDecidingFieldsKeepTheirColumns(t *testing.T) {
	for fields, agents := range map[int]int{6: 2, 10: 1, 100: 0} {
		s, names := wide(fields)
		s.Agents[0].Deciding, s.Agents[1].Deciding = names, names
		if row := rows(OfPath(s))[0]; strings.Count(row, names[fields-1]+":") != agents {
			t.Errorf("want the last of %d fields in %d agents: %s", fields, agents, row)
		}
	}
}

func TestTheLatestChangeHasAColumn(t *testing.T) {
	s, _ := wide(10)
	s.Steps[2].Updates = []story.Update{update(2, "", "F9", "new")}
	if row := rows(OfPath(s))[6]; !strings.Contains(row, "F9: new*") {
		t.Errorf("the last row is %s", row)
	}
}

func TestNoColumnIsEmpty(t *testing.T) {
	for outage, want := range map[string]string{"": "Value: 0", "crashed": "Value: 0 | crashed"} {
		s := failover()
		s.Agents[2].HasLabel = false
		s.Steps[1].Updates = []story.Update{{Agent: 3, Local: story.Local{Outage: outage}}}
		if row := rows(OfPath(s))[6]; !strings.HasSuffix(row, want) {
			t.Errorf("the last row is %q, want %q at its end", row, want)
		}
	}
}
