package cli

import (
	"io"
	"path/filepath"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/itf"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sequence"
)

// extension returns the extension of the file in a flag, in lower case.
func extension(c *command.Call, flag string) string {
	return strings.ToLower(filepath.Ext(c.String(flag)))
}

// writesDOT reports whether an output can be the whole state diagram.
func writesDOT(c *command.Call) bool {
	isDOT := func(flag string) bool { return extension(c, flag) == ".dot" || extension(c, flag) == ".gv" }
	return c.IsSet("dot") || isDOT("svg") || isDOT("png")
}

// stateDiagrams returns the contents of --dot, --svg and --png. A file with the extension of one of these
// formats gets that format, whichever flag names it.
func stateDiagrams(c *command.Call, dot, svg, png func(io.Writer) error) output.Contents {
	format := func(flag string, otherwise func(io.Writer) error) func(io.Writer) error {
		switch extension(c, flag) {
		case ".dot", ".gv":
			return dot
		case ".svg":
			return svg
		case ".png":
			return png
		}
		return otherwise
	}
	return output.Contents{"dot": format("dot", dot), "svg": format("svg", svg), "png": format("png", png)}
}

// writeSequence writes a chart in the format that the file of --sequence asks for.
func writeSequence(c *command.Call, w io.Writer, chart *sequence.Chart) error {
	render := chart.SVG
	switch ext := extension(c, "sequence"); {
	case ext == ".png":
		return chart.PNG(w)
	case ext == ".mmd":
		render = chart.Mermaid
	case ext == ".txt", c.String("sequence") == "-" && terminal.Is(c.Stdout):
		render = chart.Text
	case ext != ".svg" && ext != "":
		c.Logf("warning: --sequence %s gets SVG: the other formats are .png, .mmd and .txt", c.String("sequence"))
	}
	_, err := io.WriteString(w, render())
	return err
}

// writeITF writes the file of --itf.
func writeITF(w io.Writer, sys *model.System, v *explorer.Violation) error {
	states, err := itf.Of(sys, v)
	if err != nil {
		return err
	}
	return output.JSON(w, states)
}
