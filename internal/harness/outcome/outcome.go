// Package outcome records how a check in a test has ended, in the same way for agents, services and clusters: in the summary of CI, and as
// a file among the test's artifacts, from which caulk show makes an index.
package outcome

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// Schema identifies the format of the file. A name in it keeps its meaning for ever.
const Schema = "caulk/outcome/v1"

// File is the end of the file's name.
const File = "outcome.json"

// Outcome is the end of a check.
type Outcome struct {
	Schema  string   `json:"schema"`
	Test    string   `json:"test"`           // with its package
	Time    string   `json:"time,omitempty"` // when it was written, in RFC 3339; Go keeps the folders of earlier runs
	Fails   bool     `json:"fails"`          // it has failed the test; an expected violation does not
	Verdict []string `json:"verdict"`        // lines: the verdict, and then its caveats

	// The names of files in the same folder. Picture and Page can be empty, and are among the Files otherwise.
	Picture string   `json:"picture,omitempty"`
	Page    string   `json:"page,omitempty"`
	Files   []string `json:"files,omitempty"`
}

// JSON returns the content of the file.
func (o Outcome) JSON() []byte {
	o.Schema, o.Time = Schema, time.Now().UTC().Format(time.RFC3339)
	text, _ := json.MarshalIndent(o, "", "  ") // it has only texts
	return append(text, '\n')
}

// SummaryVariable names a file to which each check appends its verdict. A flag would fail in the packages without one.
const SummaryVariable = "CAULK_SUMMARY"

// AddToSummary appends the verdict to the file of SummaryVariable, in Markdown.
func (o Outcome) AddToSummary() error {
	const longest = 2000 // GitHub drops a summary of more than 1 MiB
	var text strings.Builder
	for _, line := range append([]string{o.Test}, o.Verdict...) {
		fmt.Fprintf(&text, "    %s\n", printable.Line(printable.Shorten(line, longest))) // a block of code, in which nothing is markup
	}
	return AppendTo(SummaryVariable, text.String()+"\n")
}

// AppendTo appends a text to the file that an environment variable names. It does nothing if the variable is empty.
func AppendTo(variable, text string) error {
	name := os.Getenv(variable)
	if name == "" {
		return nil
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return wholefile.CannotWrite(name, err)
	}
	_, err = file.WriteString(text) // at once, because packages are tested in parallel
	if err := cmp.Or(err, file.Close()); err != nil {
		return wholefile.CannotWrite(name, err)
	}
	return nil
}
