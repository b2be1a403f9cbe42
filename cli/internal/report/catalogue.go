package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// WriteAlgorithms lists algorithms, one per line.
func WriteAlgorithms(p *terminal.Page, all []model.Algorithm) {
	var rows [][]string
	for _, a := range all {
		rows = append(rows, []string{printable.Line(a.Name), printable.Line(a.Summary)})
	}
	for _, line := range terminal.Table("ll", rows) {
		p.Line("%s", line)
	}
}

// WriteCatalogue lists algorithms by subject, with broken twins on the line of their correct algorithm. A broken
// algorithm that comes before its fix keeps its own line, because the summary of the fix builds on it.
func WriteCatalogue(p *terminal.Page, all []model.Algorithm) {
	var listed []model.Algorithm
	var subjects []string
	broken := map[string][]string{}
	width := 0
	for _, a := range all {
		if twin := correctTwin(a, listed); twin != nil {
			broken[twin.Name] = append(broken[twin.Name], a.Name)
			continue
		}
		listed = append(listed, a)
		width = max(width, terminal.Widest(printable.Line(a.Name)))
		if !slices.Contains(subjects, a.Subject) {
			subjects = append(subjects, a.Subject)
		}
	}
	hasHeadings := len(subjects) > 1 || len(subjects) == 1 && subjects[0] != ""
	for i, subject := range subjects {
		if i > 0 {
			p.Line("")
		}
		indent := ""
		if hasHeadings {
			p.Line("%s", p.Paint(terminal.Bold, printable.Line(cmp.Or(subject, "Others"))+":"))
			indent = "  "
		}
		for _, a := range listed {
			if a.Subject == subject {
				p.Entry(indent+terminal.Pad(printable.Line(a.Name), width+2), printable.Line(entryText(a, broken[a.Name])))
			}
		}
	}
}

func entryText(a model.Algorithm, brokenTwins []string) string {
	text := a.Summary
	if a.Bug != "" {
		text += " (has a bug)"
	}
	if len(brokenTwins) > 0 {
		text += " (broken: " + strings.Join(brokenTwins, ", ") + ")"
	}
	return strings.TrimSpace(text)
}

// correctTwin returns the correct algorithm of a broken one, or nil. Either of the two can name the other.
func correctTwin(a model.Algorithm, candidates []model.Algorithm) *model.Algorithm {
	if a.Bug == "" {
		return nil
	}
	for i, other := range candidates {
		areTwins := slices.Contains(a.Twins, other.Name) || slices.Contains(other.Twins, a.Name)
		if areTwins && other.Bug == "" {
			return &candidates[i]
		}
	}
	return nil
}
