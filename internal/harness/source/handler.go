package source

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"runtime"
	"strings"

	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/model"
)

// Handler returns the first line of the agent's function that makes a move. ok is false if the move calls no such function.
func Handler(sys *model.System, m model.Move) (frame steps.Frame, ok bool) {
	if sys.Has(m.To) != nil {
		return frame, false
	}
	for _, pc := range m.Kind.Entries(sys.Node(m.To), m.Action) {
		f := runtime.FuncForPC(pc)
		if f == nil {
			continue
		}
		file, line := f.FileLine(pc)
		isGenerated := strings.HasPrefix(file, "<")
		if !isGenerated && line > 0 {
			return Frame(f.Name(), file, line), true
		}
	}
	return frame, false
}

// Function returns the lines of the innermost function around a frame, and the number of the first. It returns no lines
// if the file cannot be read.
func Function(at steps.Frame) (lines []string, first int) {
	content, err := os.ReadFile(at.File)
	if err != nil {
		return nil, 0
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, at.File, content, parser.SkipObjectResolution)
	if err != nil {
		return nil, 0
	}
	all := strings.Split(strings.ReplaceAll(string(content), "\r\n", "\n"), "\n")
	for node := range ast.Preorder(file) {
		switch node.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			from, to := files.PositionFor(node.Pos(), false).Line, files.PositionFor(node.End(), false).Line
			if from <= at.Line && at.Line <= to {
				lines, first = all[from-1:to], from
			}
		}
	}
	return lines, first
}
