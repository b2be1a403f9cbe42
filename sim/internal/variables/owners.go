package variables

import (
	"debug/elf"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/source"
)

// owner says to whom static data belongs.
type owner uint8

const (
	theProgram  owner = iota // it is shared
	theTests                 // it is shared, and declared by a test in a private package
	eachProcess              // it is private
	itsVariable              // it has no name, and belongs to the owner of a variable that leads to it, or else to the program
)

// registries are the packages of the standard library in which programs register or set something for their whole process, and
// those that register themselves in them. Package uuid remembers the time of its last ID.
var registries = []string{
	"archive/zip", "database/sql", "encoding/gob", "expvar", "flag", "image", "image/gif", "image/jpeg", "image/png",
	"log", "log/internal", "log/slog", "net/http", "net/http/pprof", "net/rpc", "uuid",
}

// profiles is the one registry in a package that a profile of the test binary needs meanwhile. It needs no initialization.
const profiles = "runtime/pprof.profiles"

const caulkModule = "github.com/caulk-go/caulk"

// owners decides what is private.
type owners struct {
	shared []string
	unused []string // of shared

	module  string
	tested  string          // the package whose tests are running
	ofTests map[string]bool // the variables that its tests declare in it
	dotless map[string]bool // the packages that look like those of the standard library, and are not
	private map[string]bool // the results of isPrivate
}

func newOwners(shared []string, functions []elf.Symbol) (*owners, error) {
	scope := bubble.NewScope(shared)
	o := &owners{shared: scope.Named, unused: slices.Clone(scope.Named), module: scope.Module, tested: testedPackage(), dotless: map[string]bool{}, private: map[string]bool{}}
	testFile := ""
	for _, f := range functions {
		pkg := bubble.PackageOf(f.Name)
		if hasHost(pkg) && pkg != o.tested || strings.Contains(f.Name, "[") {
			continue
		}
		file := fileOf(uintptr(f.Value))
		if pkg == o.tested && isTestFile(file) {
			testFile = file
		}
		if _, isKnown := o.dotless[pkg]; !isKnown && strings.HasSuffix(file, ".go") {
			o.dotless[pkg] = !source.IsStandard(file)
		}
	}
	o.ofTests = map[string]bool{}
	files := parseFolder(testFolder(testFile), true)
	if testFile != "" && !slices.ContainsFunc(files, func(f file) bool { return f.isTest }) {
		return nil, fmt.Errorf("it cannot read %s, to find the variables of tests: run the test binary in the folder of its package", testFile)
	}
	for _, f := range files {
		for _, v := range f.variables() {
			wasOfTests, isKnown := o.ofTests[v.name] // files with different build tags can declare the same name
			o.ofTests[v.name] = f.isTest && (wasOfTests || !isKnown)
		}
	}
	return o, nil
}

func (o *owners) ofVariable(symbol string) owner {
	pkg, name := bubble.PackageOf(symbol), nameIn(symbol)
	switch {
	case symbol == profiles:
		return eachProcess
	case strings.HasPrefix(name, "."): // the compiler has made it up
		return itsVariable
	case !o.isPrivate(pkg):
		return theProgram
	case pkg == o.tested && o.ofTests[name]:
		return theTests
	}
	return eachProcess
}

func (o *owners) isPrivate(pkg string) bool {
	is, isKnown := o.private[pkg]
	if isKnown {
		return is
	}
	isIn := bubble.Origin{Package: pkg}.IsIn
	switch {
	case slices.ContainsFunc(o.shared, isIn):
		o.unused = slices.DeleteFunc(o.unused, isIn)
	case pkg == "main" || pkg == o.tested+"_test" || strings.Contains(pkg, ":"): // the linker's own symbols have a colon
	case pkg == o.tested || isIn(o.module) && o.module != caulkModule:
		is = true
	default:
		is = hasHost(pkg) && !isIn(caulkModule) || !hasHost(pkg) && o.dotless[pkg] || slices.Contains(registries, pkg)
	}
	o.private[pkg] = is
	return is
}

func hasHost(pkg string) bool {
	host, _, _ := strings.Cut(pkg, "/")
	return strings.Contains(host, ".")
}

// nameIn returns the name of a symbol within its package.
func nameIn(symbol string) string {
	_, name, _ := strings.Cut(symbol[strings.LastIndex(symbol, "/")+1:], ".")
	return name
}
