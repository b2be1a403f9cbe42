package userbuild

import (
	"context"

	"github.com/caulk-go/caulk/internal/harness/source"
)

// CheckLibrary returns an error if the tests would be built with a caulk that does not fit this
// command. chdir has the words of -C. It leaves the errors of a broken module to go test.
func CheckLibrary(ctx context.Context, chdir []string, a Args) error {
	g := &goCommand{ctx: ctx, chdir: chdir, args: a}
	// With -mod=mod, to list a package would add caulk to a module that does not require it.
	if _, err := g.run("list", append(a.named("mod"), "-m", caulkModule)...); err != nil {
		return nil
	}
	found, _ := list[source.Library](g, append(a.named("mod"), "-e", "-find", "-json=Dir,Module", source.ProtocolPackage)...)
	if len(found) == 0 {
		return nil
	}
	return found[0].Check()
}
