// Package variables gives each simulated process its own package-level variables.
//
// Compiled code has the addresses of these variables built in. So each process has a copy of their values, which is put in their
// place whenever that process runs. A new copy starts with the values in the program's file, and the process then initializes the
// packages, as a real one does.
//
// A variable is private if each process has its own, and shared otherwise. owners.go decides which, layout.go finds their addresses,
// and bank.go copies them. changes.go is for tests in which all variables are shared: it finds those that matter.
package variables

import (
	"flag"
	"runtime"
	"strings"
	"unsafe"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Set is the private variables of the program. It can be used only within bubble.RunProcesses.
type Set struct {
	Code   [][2]uintptr // the ranges of the functions of private packages, without those of tests
	Unused []string     // the entries of the shared packages that match no package of the program

	private *bank
	ofTests *bank     // see initializer.isMixed
	flags   []setting // of the test binary, which each process gets, too
	inits   []initializer

	// IsPrivatePackage reports whether the variables of a package are private.
	IsPrivatePackage func(path string) bool
}

type setting struct{ name, value string }

// initializer is a function that a process calls at its start.
type initializer struct {
	code uintptr

	// isMixed marks the function that initializes the variables of the tested package: first those of its ordinary files, and then
	// those of its tests, which are shared. A process gives it a copy of the latter that it then throws away, and interrupts
	// it when it does more for them than to compute: it could read a file, for example, that no node has.
	isMixed bool
}

// Copy is the variables of one process.
type Copy struct {
	set     *Set
	private values
	ofTests values // nil outside of the mixed initializer
}

// NewCopy returns the variables of a process that has not initialized them yet.
func (s *Set) NewCopy() *Copy { return &Copy{set: s, private: s.private.fresh()} }

// Load puts the variables of a process in place, and returns the number of bytes that it has loaded.
func (c *Copy) Load() int { return c.set.private.load(c.private) + c.set.ofTests.load(c.ofTests) }

// Unload puts the program's own variables back in place.
func (s *Set) Unload() {
	s.private.load(nil)
	s.ofTests.load(nil)
}

// IsPrivate reports whether an address is in a private variable.
func (s *Set) IsPrivate(address uintptr) bool { return s.private.contains(address) }

// Initializers returns the number of functions that Initialize calls.
func (s *Set) Initializers() int { return len(s.inits) }

// Initialize initializes the private packages, and sets their flags. The copy must be loaded, and the caller must be a new goroutine of its process.
func (c *Copy) Initialize() {
	for i := range c.set.inits {
		closure := &c.set.inits[i].code // a function value points to the address of its code
		call := *(*func())(unsafe.Pointer(&closure))
		if c.set.inits[i].isMixed {
			c.callMixed(call)
		} else {
			call()
		}
	}
	if flag.Parsed() { // the package is shared
		return
	}
	for _, f := range c.set.flags {
		if flag.Lookup(f.name) != nil {
			_ = flag.Set(f.name, f.value) // a value that cannot read its own text keeps its default
		}
	}
	_ = flag.CommandLine.Parse(nil) // testing.Verbose and some loggers insist on it
}

func (c *Copy) callMixed(call func()) {
	c.ofTests = c.set.ofTests.fresh()
	c.Load()
	defer func() {
		c.ofTests = nil
		c.Load()
		if isInTestFile() {
			_ = recover() // that of Interrupt, or any other
		}
	}()
	call()
}

// Interrupt must be called by the hook before each event of the goroutine that is in Initialize. It does not return if that
// goroutine has got to the variables of tests.
func (c *Copy) Interrupt() {
	if c.ofTests != nil && isInTestFile() {
		bubble.Quiet(false)
		panic("a process does not initialize the variables of tests")
	}
}

// isInTestFile reports whether the caller's stack has a line of a test.
func isInTestFile() bool {
	frames := runtime.CallersFrames(bubble.CurrentStack())
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if isTestFile(f.File) {
			return true
		}
	}
	return false
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }
