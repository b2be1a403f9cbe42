package source

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/sys/goflags"
)

// A command that repeats a test must build the same code. A program records its build tags, but not
// -modfile or -mod. So the other flags come from the command line that has started the test.

// flagsVariable has the build flags of caulk check, one to a line. It is a part of Protocol.
const flagsVariable = "CAULK_BUILD_FLAGS"

// FlagsSetting returns the environment variable, as NAME=VALUE, that tells tests the build flags
// among the arguments of go test.
func FlagsSetting(args []string) string {
	return flagsVariable + "=" + strings.Join(selectFlags(args), "\n")
}

// BuildArgs returns the package and the flags with which go test builds this test again.
func BuildArgs() []string {
	words := []string{TestPackage()}
	if tags := buildTags(); tags != "" {
		words = append(words, "-tags", tags)
	}
	return append(words, givenFlags()...)
}

// GoFlags returns the flags of BuildArgs as a value of GOFLAGS.
func GoFlags() string {
	var flags []string
	if tags := buildTags(); tags != "" {
		flags = append(flags, "-tags="+tags)
	}
	for _, flag := range givenFlags() {
		switch { // GOFLAGS has no escapes
		case !strings.ContainsAny(flag, " \t"):
		case strings.Contains(flag, `"`):
			flag = "'" + flag + "'"
		default:
			flag = `"` + flag + `"`
		}
		flags = append(flags, flag)
	}
	return strings.Join(flags, " ")
}

// buildTags returns the user's build tags.
func buildTags() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" {
				return s.Value
			}
		}
	}
	return ""
}

// givenFlags returns the user's build flags other than -tags, each as one word.
func givenFlags() (flags []string) {
	// The rest of GOFLAGS is usually a setting of the machine, which the next command has anyway.
	for _, file := range goflags.Values(os.Getenv("GOFLAGS"), "modfile") {
		flags = append(flags, "-modfile="+file)
	}
	lines, isSet := os.LookupEnv(flagsVariable)
	args := strings.Split(lines, "\n")
	if !isSet {
		args = goTestArgs()
	}
	flags = append(flags, selectFlags(args)...)
	if _, err := os.Stat(filepath.Join(self().root, "vendor")); err == nil {
		return flags
	}
	// Without a vendor folder, -mod only says whether the go command may edit go.mod.
	return slices.DeleteFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, "-mod=") })
}

// goTestArgs returns the arguments of the go command that has started this program. It returns nil
// if another program has, or if the system is not Linux.
func goTestArgs() []string {
	line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", os.Getppid()))
	words := strings.Split(string(line), "\x00")
	if filepath.Base(words[0]) != "go" {
		return nil
	}
	return words[1:]
}

// selectFlags returns the arguments of go test that change what a program does, each as one word.
// It leaves out -overlay, which the caulk command needs for itself.
func selectFlags(args []string) (flags []string) {
	for i := 0; i < len(args); i++ {
		flag := args[i]
		if strings.HasPrefix(flag, "--") {
			flag = flag[1:]
		}
		name, _, hasValue := strings.Cut(flag, "=")
		switch name {
		case "-args", "-": // the rest is for the test
			return flags
		case "-race", "-msan", "-asan":
			flags = append(flags, flag)
		case "-modfile", "-mod", "-ldflags":
			if !hasValue && i+1 < len(args) {
				i++
				flag += "=" + args[i]
			}
			flags = append(flags, flag)
		}
	}
	return flags
}
