package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"runtime"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/caulk-go/caulk/internal/longtest"
)

// TestPlatforms type-checks all code and tests for every platform. This takes a small part of the
// time of compiling; make cross compiles and links the command for one of them.
func TestPlatforms(t *testing.T) {
	longtest.Require(t)
	config := packages.Config{
		Mode:  packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedTypesSizes,
		Tests: true, Fset: token.NewFileSet(),
	}
	var parsed sync.Map // most files are the same for all platforms
	config.ParseFile = func(fset *token.FileSet, name string, src []byte) (*ast.File, error) {
		parse, _ := parsed.LoadOrStore(name, sync.OnceValues(func() (*ast.File, error) {
			return parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
		}))
		return parse.(func() (*ast.File, error))()
	}
	for _, system := range []string{"linux", "darwin", "windows"} {
		for _, arch := range []string{"amd64", "arm64"} {
			if system == runtime.GOOS && arch == runtime.GOARCH {
				continue // go test compiles it
			}
			config.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+arch)
			all, err := load(config)
			if err != nil || len(all) == 0 || packages.PrintErrors(all) > 0 {
				t.Errorf("%s/%s: the packages do not compile: %v", system, arch, err)
			}
		}
	}
}
