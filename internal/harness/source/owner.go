package source

import (
	"strings"
)

// IsStandard reports whether a file belongs to the standard library.
func IsStandard(file string) bool {
	p := self()
	if p.library == "." { // with -trimpath
		return !strings.Contains(firstElement(file), ".") && !p.isOwnPackage(file)
	}
	return strings.HasPrefix(file, p.library+"/")
}

// IsOwnPackage reports whether a package belongs to the main module, or tests one that does. If the program does not know its
// module, every package can.
func IsOwnPackage(path string) bool { return self().module == "" || self().isOwnPackage(path) }

func (p program) isOwnPackage(path string) bool {
	path = strings.TrimSuffix(path, "_test")
	return path == "main" || path == "command-line-arguments" || path == p.module || p.module != "" && strings.HasPrefix(path, p.module+"/")
}
