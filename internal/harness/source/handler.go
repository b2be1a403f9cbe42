package source

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/model"
)

// Function is the source code of a handler.
type Function struct {
	steps.Frame
	First int      // the number of the first line
	Lines []string // none if the file cannot be read

	Inner *Function `json:",omitempty"` // the handler that it wraps: the method of the same name of a field, which it calls
}

// HandlerOf returns the agent's function that makes a move, or nil if the move calls no such function.
func HandlerOf(sys *model.System, m model.Move) *Function {
	if sys.Has(m.To) != nil {
		return nil
	}
	return firstFunction(m.Kind.Entries(sys.Node(m.To), m.Action))
}

// firstFunction returns the first function that has a source, or nil.
func firstFunction(entries []uintptr) *Function {
	for i, pc := range entries {
		f := runtime.FuncForPC(pc)
		if f == nil {
			continue
		}
		file, line := f.FileLine(pc)
		isGenerated := strings.HasPrefix(file, "<")
		if !isGenerated && line > 0 {
			found := &Function{Frame: Frame(f.Name(), file, line)}
			found.Lines, found.First = linesAround(found.Frame)
			callOfSameName := path.Ext(f.Name()) + "("
			if slices.ContainsFunc(found.Lines, func(line string) bool { return strings.Contains(line, callOfSameName) }) {
				found.Inner = firstFunction(entries[i+1:])
			}
			return found
		}
	}
	return nil
}

// linesAround returns the lines of the innermost function around a frame, and the number of the first. It returns no lines
// if the file cannot be read.
func linesAround(at steps.Frame) (lines []string, first int) {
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
