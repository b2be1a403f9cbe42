package overlay

import (
	"strings"
	"testing"
)

func TestFlagsKeepThoseOfTheUser(t *testing.T) {
	short := strings.NewReplacer(callAtomics, "A", keepSymbols, "S")
	for _, c := range []struct{ goflags, args, want string }{
		{"-mod=mod", "-v|.", "-v|."},
		{"", "-ldflags|-s -X a.b=c|.", "-ldflags=-s -X a.b=c S|."},
		{"", "-gcflags=-N -l", "-gcflags=-N -l A"},
		{"", "-gcflags=all=-N -l", "-gcflags=all=-N -l|-gcflags=work=-N -l A"},
		{"", "--gcflags=./...=-m|-gcflags=runtime/...=-l", "--gcflags=./...=-m A|-gcflags=runtime/...=-l"},
		{"-v '-ldflags=-s -w' -gcflags=-l", ".", "-ldflags=-s -w S|-gcflags=-l A|."},
		{"", ".|-args|-ldflags=x", ".|-args|-ldflags=x"},
		{"", "-gcflags=store/...=-N|-gcflags=std=-l", "-gcflags=store/...=-N A|-gcflags=std=-l"},
		{"", "-ldflags", "-ldflags"},
	} {
		got := short.Replace(strings.Join(Flags(c.goflags, strings.Split(c.args, "|")), "|"))
		if want := "-gcflags=work=A|-ldflags=S|" + c.want; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
