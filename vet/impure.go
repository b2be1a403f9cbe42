package vet

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
)

// advice maps packages to what to do instead of using them. The longest matching prefix of a path
// counts.
var advice = map[string]string{
	"math/rand":    "random choices are moves: offer an action for each outcome",
	"crypto/rand":  "random choices are moves: offer an action for each outcome",
	"hash/maphash": "its seed differs in each process: use a fixed hash function, such as hash/fnv",
	"os":           "keep IO out of the algorithm: pass the data to the agent when you create it",
	"io/ioutil":    "keep IO out of the algorithm: pass the data to the agent when you create it",
	"net":          "send a message instead: the runner does the IO",
	"syscall":      "keep IO out of the algorithm: pass the data to the agent when you create it",
	"log":          "keep IO out of the algorithm: reports show every state and message",
	"runtime":      "its results differ from run to run: do not use it",
	"sync":         "handlers never run concurrently: remove it, and keep shared data in the state",
}

// clockFuncs contains the functions of package time that read the clock or wait.
var clockFuncs = []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"}

// impurities reports impure operations in a function.
func (b *body) impurities() {
	ast.Inspect(b.block, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			b.use(n)
		case *ast.GoStmt:
			b.report(n, "starts a goroutine: a handler returns immediately; model later work as an action or a message")
		case *ast.SelectStmt:
			b.report(n, "selects among channels: caulk chooses the order of events; receive a message instead")
			return false
		case *ast.SendStmt:
			b.report(n, "sends on a channel: return a message instead")
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				b.report(n, "receives from a channel: receive a message instead")
			}
		case *ast.RangeStmt:
			if is[*types.Chan](b.source, n.X) {
				b.report(n, "ranges over a channel: receive messages instead")
			}
		case *ast.CallExpr:
			b.builtinCall(n)
		}
		return true
	})
	b.outerWrites()
	b.mapRanges()
}

func (b *body) outerWrites() {
	for n := range ast.Preorder(b.block) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, left := range n.Lhs {
				b.outerWrite(left)
			}
		case *ast.IncDecStmt:
			b.outerWrite(n.X)
		}
	}
}

// use reports uses of packages that are forbidden in handlers.
func (b *body) use(id *ast.Ident) {
	obj := b.pass.TypesInfo.Uses[id]
	if _, constant := obj.(*types.Const); constant || obj == nil || obj.Pkg() == nil || obj.Pkg() == b.pass.Pkg {
		return
	}
	from, name := obj.Pkg().Path(), obj.Name()
	switch {
	case from == "time" && slices.Contains(clockFuncs, name) && obj.Parent() == obj.Pkg().Scope():
		b.report(id, "uses time.%s: time is a move: model a timeout as an action of kind model.Timer", name)
		return
	case from == "uuid" && strings.HasPrefix(name, "New"):
		b.report(id, "uses uuid.%s: its result is random: make an ID from the agent's own ID and a counter in its state", name)
		return
	case from == "fmt" && (strings.HasPrefix(name, "Print") || strings.HasPrefix(name, "Scan")):
		b.report(id, "uses fmt.%s: keep IO out of the algorithm: reports show every state and message", name)
		return
	}
	if fn, ok := obj.(*types.Func); ok {
		if why := b.impureElsewhere(fn.Origin()); why != "" {
			b.report(id, "uses %s.%s, which %s", obj.Pkg().Name(), name, why)
			return
		}
	}
	if from == "net/url" || from == "net/netip" {
		return // they only parse and format text
	}
	for p := from; p != "."; p = path.Dir(p) {
		if text, bad := advice[p]; bad {
			b.report(id, "uses %s.%s: %s", from, name, text)
			return
		}
	}
}

func (b *body) builtinCall(call *ast.CallExpr) {
	switch name := b.calls(call, ""); {
	case name == "make" && is[*types.Chan](b.source, call.Args[0]):
		b.report(call, "makes a channel: send messages instead")
	case name == "close":
		b.report(call, "closes a channel: send messages instead")
	case name == "delete" || name == "clear" || name == "copy":
		b.outerWrite(&ast.StarExpr{Star: call.Args[0].Pos(), X: call.Args[0]})
	}
}

// outerWrite reports a write to a variable that outlives the call: a package-level variable, or a
// variable captured by a function that caulk calls.
func (b *body) outerWrite(left ast.Expr) {
	switch v := b.variable(left); {
	case v == nil || v.IsField():
	case v.Pkg() != nil && v.Parent() == v.Pkg().Scope():
		b.report(left, "writes to the package variable %s: keep mutable data in the state", v.Name())
	case b.root && !within(v, b.node):
		b.report(left, "writes to %s, a variable of the enclosing function: keep mutable data in the state", v.Name())
	}
}
