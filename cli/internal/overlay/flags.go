package overlay

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/sys/goflags"
)

const (
	// callAtomics makes the compiler call the functions of sync/atomic, which it would replace by instructions. It is only for the
	// user's own modules: it also slows down package math/bits, and the runtime cannot be compiled with it.
	callAtomics = "-d=ssa/intrinsics/off"

	// keepSymbols keeps the table in which a test finds its package-level variables.
	keepSymbols = "-s=false"
)

// Flags returns the arguments of go test with the flags that the variant needs for the compiler and the linker. The go command
// uses only the last such flag that matches a package, so they are also added to the user's own, in args or in GOFLAGS.
func Flags(fromEnv string, args []string) []string {
	all := []string{"-gcflags=work=" + callAtomics, "-ldflags=" + keepSymbols}
	for _, flag := range goflags.Split(fromEnv) {
		if name, value, _ := strings.Cut(flag, "="); isToolFlag(name) {
			all = append(all, extend(name, value)...)
		}
	}
	for i := 0; i < len(args); i++ {
		name, value, hasValue := strings.Cut(args[i], "=")
		switch {
		case name == "-args" || name == "--args" || name == "--":
			return append(all, args[i:]...)
		case isToolFlag(name) && hasValue:
			all = append(all, extend(name, value)...)
		case isToolFlag(name) && i+1 < len(args):
			i++
			all = append(all, extend(name, args[i])...)
		default:
			all = append(all, args[i])
		}
	}
	return all
}

func isToolFlag(name string) bool {
	return slices.Contains([]string{"-gcflags", "--gcflags", "-ldflags", "--ldflags"}, name)
}

// extend returns what replaces a flag of the user. Its value is a list of flags, which can follow a pattern of packages and "=".
func extend(name, value string) []string {
	value = strings.TrimSpace(value)
	given := name + "=" + value
	pattern, flags, _ := strings.Cut(value, "=")
	switch {
	case strings.HasSuffix(name, "ldflags"):
		return []string{given + " " + keepSymbols}
	case pattern == "all" || pattern == "...":
		return []string{given, name + "=work=" + flags + " " + callAtomics}
	case value == "" || value[0] == '-' || !canMatchRuntime(pattern):
		return []string{given + " " + callAtomics}
	}
	return []string{given}
}

// canMatchRuntime reports whether a pattern can match the runtime, or a package that it relies on.
func canMatchRuntime(pattern string) bool {
	first, _, _ := strings.Cut(pattern, "/")
	return strings.Contains(first, "...") || slices.Contains([]string{"std", "runtime", "internal", "sync", "math"}, first)
}
