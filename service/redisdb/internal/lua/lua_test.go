package lua

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// Package engine compares many more programs with redis-server.

func run(source string, args ...Value) ([]Value, error) {
	chunk, err := Parse(source)
	if err != nil {
		return nil, err
	}
	m := New()
	m.Globals.Set("args", m.NewList(args...))
	m.steps = maxSteps - 100_000
	return m.Run(chunk)
}

func TestResults(t *testing.T) {
	results, err := run(`local a, b = 1, '2'; a, b = b + 1, a .. ''; return a, b, nil`)
	if got := fmt.Sprintf("%#v", results); err != nil || got != `[]interface {}{3, "1", interface {}(nil)}` {
		t.Errorf("%s, %v", got, err)
	}
}

func TestErrorHasItsLine(t *testing.T) {
	_, err := run("pcall(error)\nlocal t\nreturn t.x")
	if e, ok := errors.AsType[*Error](err); !ok || e.Line != 3 {
		t.Errorf("%#v", err)
	}
}

func TestRefusalsPassPcall(t *testing.T) {
	for source, want := range map[string]string{
		`while true do end`:                   "steps",
		`local function f() f() end f()`:      "recursion",
		`local function f() pcall(f) end f()`: "recursion",
		`return ('ab'):rep(1e9)`:              "a string of more than",
		`return coroutine`:                    "coroutine",
		`return rawget(math, 'random')`:       "math.random",
	} {
		_, err := run("pcall(function() " + source + " end)")
		if _, isRaised := errors.AsType[*Error](err); isRaised || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", source, err)
		}
	}
}

// FuzzLibraries looks for panics in what parses patterns, formats and numbers.
func FuzzLibraries(f *testing.F) {
	f.Add("(%w+)[^%]a-]-%b()%f[%a]%1$", "a (b) c")
	f.Add("%-5.2s %q %05d", "0x1p4")
	f.Fuzz(func(t *testing.T, a, b string) {
		for _, call := range []string{"b:find(a)", "b:gsub(a, b)", "b:gsub('.', a)", "a:format(b, b, b)", "tonumber(a, #b)", "a + 1"} {
			run("local a, b = unpack(args); return "+call, a, b)
		}
	})
}
