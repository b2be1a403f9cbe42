package source

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/caulk-go/caulk/internal/sys/shell"
)

// Protocol numbers what the caulk command and the library in a test binary expect of each other:
// the variant of the standard library, and the environment variables with their files. Each side
// refuses another number. Module versions cannot do that job, because a clone has none.
//
// Raise it with every change of these. Commands read the next line from this file, so keep its form.
const Protocol = 2

// ProtocolPackage is the import path of this package, for go list.
const ProtocolPackage = caulkModule + "/internal/harness/source"

// Library is what go list -json says of ProtocolPackage in a user's module.
type Library struct {
	Dir    string // empty if the go command has not found the package
	Module debug.Module
}

// Check returns an error unless the library has the Protocol of this command. It passes a library
// that the go command has not found: either the tests do not import it, or their build says why.
func (l Library) Check() error {
	if l.Dir == "" {
		return nil
	}
	text, _ := os.ReadFile(filepath.Join(l.Dir, "protocol.go")) // without it, the library has another protocol
	if regexp.MustCompile(fmt.Sprintf(`(?m)^const Protocol = %d\b`, Protocol)).Match(text) {
		return nil
	}
	return mismatch(l.Module, filepath.Join(l.Dir, "../../.."))
}

// OtherCommand returns the error of a test binary whose command has another Protocol.
func OtherCommand() error {
	var library debug.Module
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == caulkModule {
				library = *m
			}
		}
	}
	return mismatch(library, self().caulk)
}

// mismatch returns an error with the line that installs the command of a library in a folder.
func mismatch(library debug.Module, folder string) error {
	const command = "/cmd/caulk"
	if _, err := os.Stat(folder + command); err != nil && library.Replace != nil { // it is vendored, or built with -trimpath
		folder = library.Replace.Path
	}
	install := shell.Line("go", "-C", folder, "install", "."+command)
	if library.Replace == nil && strings.HasPrefix(library.Version, "v") {
		install = "go install " + caulkModule + command + "@" + library.Version
	}
	return fmt.Errorf("the caulk command has another version than the caulk in go.mod; to install that version, run: %s", install)
}
