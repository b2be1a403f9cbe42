package report

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// Markdown writes a summary for a pull request. text is the readable report.
func Markdown(w io.Writer, r *explorer.Report, sys *model.System, text string) error {
	verdict := string(r.Verdict) + caveats.Count(r.Caveats) + timeoutText(r)
	if caveats.Unrepeated(r) != nil {
		verdict = wording.FailsWithoutPath
	}
	_, err := fmt.Fprintf(w, "## caulk: %s %s\n\n%s", inlineText(r.Algo), verdict, codeBlock("", text))
	if err == nil && r.Violation != nil {
		_, err = io.WriteString(w, "\n"+codeBlock("mermaid", Chart(r, sys).Mermaid()))
	}
	return err
}

var (
	plainWords = regexp.MustCompile(`^[\pL\pN -]*$`)
	backticks  = regexp.MustCompile("`+")
)

// inlineText returns Markdown that shows a text as it is. Backslashes would not do: GitHub still makes
// links, mentions and emoji of escaped text, but not of code.
func inlineText(text string) string {
	if plainWords.MatchString(text) {
		return text
	}
	fence := fenceFor(text, 1)
	return fence + " " + printable.Line(text) + " " + fence // Markdown removes these two spaces
}

// codeBlock returns a block of code with some whole lines.
func codeBlock(language, lines string) string {
	fence := fenceFor(lines, 3)
	return fence + language + "\n" + lines + fence + "\n"
}

// fenceFor returns at least some backticks, and more than a text has in a row.
func fenceFor(text string, least int) string {
	for _, run := range backticks.FindAllString(text, -1) {
		least = max(least, len(run)+1)
	}
	return strings.Repeat("`", least)
}
