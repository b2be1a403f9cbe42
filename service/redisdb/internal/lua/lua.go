// Package lua runs programs in Lua 5.1, as the C implementation in Redis does on amd64.
//
// The other interpreters in Go implement later versions, which have integers, or differ in what scripts commonly do. This
// one walks the syntax tree of gopher-lua's parser. It has the base, string, table and math libraries, without
// coroutines, environments and the loading of code. The texts of its errors can differ from the original's.
// Package engine compares it with redis-server.
package lua

import (
	"fmt"
	"strings"

	gopher "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// Value is nil, a bool, a float64, a string, a *Table, a *Function, or Null.
type Value = any

// Null is the only userdata: the null pointer.
type Null struct{}

// Unsupported takes the place of a value that the original has. Reading it is refused, with this name.
type Unsupported string

// Function is a Go function, or a closure.
type Function struct {
	id      uint32
	builtin Builtin
	name    string // of a builtin

	code     *ast.FunctionExpr
	upvalues *variable
}

// Builtin is a function of a library.
type Builtin func(a Args) []Value

// Error is an error that a program has raised and not caught.
type Error struct {
	Value Value
	Line  int
}

func (e *Error) Error() string { return fmt.Sprint(e.Value) }

// refusal is the panic value that ends a program, even in a pcall.
type refusal struct{ error }

// Chunk is a parsed program. Several machines can run it at once.
type Chunk struct {
	main    *ast.FunctionExpr
	hasGoto bool // it is a name in Lua 5.1, but a keyword for the parser
}

// ChunkName is the name of every program in error messages.
const ChunkName = "user_script"

// Parse returns an error if the source is not Lua 5.1.
func Parse(source string) (*Chunk, error) {
	hasGoto, err := checkTokens(source)
	if err != nil || hasGoto {
		return &Chunk{hasGoto: hasGoto}, err
	}
	block, err := parse.Parse(strings.NewReader(source), ChunkName)
	if err != nil {
		return nil, err
	}
	// The parser accepts a break outside of a loop, and the like. The compiler changes its tree, so it gets another.
	scratch, _ := parse.Parse(strings.NewReader(source), ChunkName)
	_, err = gopher.Compile(scratch, ChunkName)
	if err != nil {
		return nil, err
	}
	return &Chunk{main: &ast.FunctionExpr{ParList: &ast.ParList{}, Stmts: block}}, nil
}

// checkTokens rejects what the parser takes from later versions of Lua.
func checkTokens(source string) (hasGoto bool, err error) {
	scanner := parse.NewScanner(strings.NewReader(source), ChunkName)
	for previous := ';'; ; {
		token, err := scanner.Scan(&parse.Lexer{})
		if err != nil || token.Type == parse.EOF {
			return hasGoto, err
		}
		_, isNumber := parseNumber(token.Str)
		if token.Type == parse.T2Colon || token.Type == ';' && previous == ';' || token.Type == parse.TNumber && !isNumber {
			return false, fmt.Errorf("%s:%d: unexpected symbol near '%s'", ChunkName, token.Pos.Line, token.Str)
		}
		hasGoto = hasGoto || token.Type == parse.TGoto
		previous = rune(token.Type)
	}
}

// Machine runs one program.
type Machine struct {
	Globals *Table

	stringMeta *Table
	lines      []int // for each active function, the line that it executes; 0 for a builtin
	builtins   int   // how many of them are active
	steps      int
	lastID     uint32
}

// The limits of a program. The original has none for steps, and fails a little above the others.
const (
	maxSteps    = 10_000_000
	maxDepth    = 16_000
	maxBuiltins = 190
	maxString   = 1 << 26
)

// New returns a machine with the standard libraries.
func New() *Machine {
	m := &Machine{}
	m.Globals = m.Library(baseLibrary())
	m.Globals.Set("_G", m.Globals)
	m.Globals.Set("_VERSION", "Lua 5.1")
	for _, name := range strings.Fields("coroutine load loadstring getfenv setfenv newproxy collectgarbage gcinfo") {
		m.Globals.Set(name, Unsupported(name))
	}
	stringTable := m.Library(stringLibrary())
	stringTable.Set("dump", Unsupported("string.dump"))
	m.stringMeta = m.NewTable()
	m.stringMeta.Set("__index", stringTable)
	m.Globals.Set("string", stringTable)
	m.Globals.Set("table", m.Library(tableLibrary()))
	m.Globals.Set("math", m.mathTable())
	return m
}

// Run returns the results of a program. Its error is an *Error, or says why the program is refused.
func (m *Machine) Run(c *Chunk) (results []Value, err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			err = p
		case refusal:
			err = p.error
		default:
			panic(p)
		}
	}()
	if c.hasGoto {
		m.unsupported("the name goto")
	}
	return m.Call(&Function{code: c.main}), nil
}

// Try calls a function, and returns the error that it raises.
func (m *Machine) Try(f Value, args ...Value) (results []Value, failure *Error) {
	depth, builtins := len(m.lines), m.builtins
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			failure = p
			m.lines = m.lines[:depth]
			m.builtins = builtins
		default:
			panic(p)
		}
	}()
	return m.Call(f, args...), nil
}

// Raise raises an error with a value.
func (m *Machine) Raise(v Value) { panic(&Error{v, m.line()}) }

// Fail raises an error with a text, which starts with the line.
func (m *Machine) Fail(format string, args ...any) {
	m.Raise(position(m.line()) + fmt.Sprintf(format, args...))
}

// Refuse makes Run return an error.
func (m *Machine) Refuse(err error) { panic(refusal{err}) }

func (m *Machine) unsupported(what string) {
	m.Refuse(fmt.Errorf("%s in a script is not supported", what))
}

// supported returns a value that a program reads.
func (m *Machine) supported(v Value) Value {
	if name, ok := v.(Unsupported); ok {
		m.unsupported(string(name))
	}
	return v
}

// line returns the line of the innermost function, or of its caller if that is a builtin.
func (m *Machine) line() int {
	if line := m.lineAt(0); line != 0 {
		return line
	}
	return m.lineAt(1)
}

// lineAt returns the line of an active function; level 0 is the innermost.
func (m *Machine) lineAt(level int) int {
	if level >= len(m.lines) {
		return 0
	}
	return m.lines[len(m.lines)-1-level]
}

func position(line int) string {
	if line == 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d: ", ChunkName, line)
}

// step counts work, and ends a program that would run for ever.
func (m *Machine) step() {
	m.steps++
	if m.steps > maxSteps {
		m.Refuse(fmt.Errorf("a script runs for more than %d steps", maxSteps))
	}
}

func (m *Machine) checkLength(n int) {
	if n > maxString {
		m.unsupported(fmt.Sprintf("a string of more than %d bytes", maxString))
	}
}

// newID returns what takes the place of an address.
func (m *Machine) newID() uint32 {
	m.lastID++
	return m.lastID
}

// TypeName returns the result of the function type.
func TypeName(v Value) string {
	switch v.(type) {
	case nil:
		return "nil"
	case bool:
		return "boolean"
	case float64:
		return "number"
	case string:
		return "string"
	case *Table:
		return "table"
	case *Function:
		return "function"
	}
	return "userdata"
}

func isTrue(v Value) bool { return v != nil && v != false }

// at returns an element of a list of values, which goes on with nil.
func at(values []Value, i int) Value {
	if i < len(values) {
		return values[i]
	}
	return nil
}
