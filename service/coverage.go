package service

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

// coverage collects the calls that the processes of a search make.
type coverage struct {
	host  *process.Host
	known map[string]bool // fake, method and stack
	calls []stackedCall
	key   []byte
}

type stackedCall struct {
	*process.Operation
	stack bubble.Stack
}

func watchCalls(h *process.Host) *coverage {
	c := &coverage{host: h, known: map[string]bool{}}
	h.OnCall = c.add
	return c
}

func (c *coverage) add(o *process.Operation, stack bubble.Stack) {
	c.key = append(append(c.key[:0], byte(o.Fake)), o.Method...)
	for _, pc := range stack {
		c.key = binary.LittleEndian.AppendUint64(c.key, uint64(pc))
	}
	if !c.known[string(c.key)] {
		c.known[string(c.key)] = true
		c.calls = append(c.calls, stackedCall{o, stack})
	}
}

// callSite is a line of the service that calls a method of a fake, or the outermost line of a library that does so by itself.
type callSite struct {
	steps.Frame
	method string
}

// lines lists the call sites, and the fakes without one. c can be nil.
func (c *coverage) lines(adapters source.Adapters) (lines []string) {
	if c == nil {
		return nil
	}
	var own, ofLibraries []callSite
	for _, call := range c.calls {
		method := c.host.Fakes[call.Fake].Name + "." + strings.Join(strings.Fields(call.Method), " ")
		method = printable.Line(printable.Shorten(method, 80))
		if frames := adapters.Site(call.stack); len(frames) > 0 {
			own = append(own, callSite{frames[0], method})
		} else if frame, ok := libraryFrame(call.stack); ok {
			library, _, _ := strings.Cut(frame.Function, ".")
			ofLibraries = append(ofLibraries, callSite{frame, method + " (in package " + library + ")"})
		}
	}
	sites := slices.Concat(fold(sortSites(own)), fold(sortSites(ofLibraries)))
	width := 0
	for _, s := range sites {
		width = max(width, utf8.RuneCountInString(s.Frame.String()))
	}
	for _, s := range sites {
		lines = append(lines, fmt.Sprintf("  %-*s  %s", width, s.Frame, s.method))
	}
	if len(lines) > 0 {
		lines = slices.Insert(slices.Compact(lines), 0, "calls reached:")
	}
	return append(lines, verdict.UncalledWarnings(c.uncalled())...)
}

// libraryFrame returns the outermost frame of a stack that belongs neither to caulk nor to the standard library. That tells
// the loops of a library apart, whereas the inner frames are those of its client.
func libraryFrame(stack bubble.Stack) (outermost steps.Frame, ok bool) {
	frames := runtime.CallersFrames(stack)
	for more := len(stack) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if !source.IsStandard(f.File) && !source.IsCaulk(f.Function, f.File) && !strings.HasPrefix(f.File, "<") {
			outermost, ok = source.Frame(f.Function, f.File, f.Line), true
		}
	}
	return outermost, ok
}

// sortSites sorts call sites, and removes duplicates.
func sortSites(sites []callSite) []callSite {
	slices.SortFunc(sites, func(a, b callSite) int {
		return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line, cmp.Compare(a.method, b.method))
	})
	return slices.Compact(sites)
}

// uncalled returns the names of the fakes without a call. c can be nil.
func (c *coverage) uncalled() (names []string) {
	if c == nil {
		return nil
	}
	for i, f := range c.host.Fakes {
		if !slices.ContainsFunc(c.calls, func(call stackedCall) bool { return call.Fake == i }) {
			names = append(names, printable.Line(f.Name))
		}
	}
	return names
}

// fold lists only the first of many sorted sites that have one line and one first word. Some clients write values into their statements.
func fold(sites []callSite) (folded []callSite) {
	const most = 5
	verb := func(s callSite) string { return strings.Fields(s.method)[0] }
	for len(sites) > 0 {
		n := 1
		for n < len(sites) && sites[n].Frame == sites[0].Frame && verb(sites[n]) == verb(sites[0]) {
			n++
		}
		if n > most {
			folded = append(folded, callSite{sites[0].Frame, fmt.Sprintf("%s, and %d like it", sites[0].method, n-1)})
		} else {
			folded = append(folded, sites[:n]...)
		}
		sites = sites[n:]
	}
	return folded
}
