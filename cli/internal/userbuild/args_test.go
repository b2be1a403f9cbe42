package userbuild

import (
	"fmt"
	"strings"
	"testing"
)

func TestArgs(t *testing.T) {
	for given, want := range map[string]string{
		"":                                      "[] [p -run=T]",
		"-v ./a args -count 1":                  "[./a args] [p -run=T -v -count 1]",
		"-run X --tags t . -test.run=Y":         "[.] [p -run=T --tags t]",
		"-gcflags -N . -caulk.keep -run X":      "[.] [p -run=T -gcflags -N -caulk.keep]",
		". --caulk.keep --caulk.path=a --run X": "[.] [p -run=T --caulk.keep --caulk.path=a]",
		"-run X -caulk .keep -caulk .path=a":    "[] [p -run=T -caulk .keep -caulk .path=a]", // from PowerShell
		"-coverprofile c . -args -run X":        "[.] [p -run=T -args -run X]",
		". -v word -run X":                      "[.] [p -run=T -v word -run X]",
	} {
		a := Parse(strings.Fields(given))
		if got := fmt.Sprint(a.Packages, a.Only([]string{"p"}, "T")); got != want {
			t.Errorf("%q: %s, want %s", given, got, want)
		}
	}
}
