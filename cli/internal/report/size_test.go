package report

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
)

func TestSize(t *testing.T) {
	var p terminal.Page
	writeSize(&p, &explorer.Report{Size: &explorer.Size{
		Levels:        []int64{1, 2, 4, 8, 16, 32, 64, 128, 256, 3},
		Agents:        []explorer.Variety{{Name: "server\n1", Values: 1200}, {Name: "client", Values: 2}},
		Fields:        []explorer.Variety{{Name: "Server.Log", Values: 40}},
		FieldsSampled: true,
		Advice:        []explorer.Advice{{Text: "do this"}, {Text: "or that"}},
	}})
	const want = `
Where the states come from:
  local states                server�1: 1,200; client: 2
  values of fields, at least  Server.Log: 40
  states by depth             2: 4; 4: 16; 6: 64; 8: 256; growing 2.0 times a level

What short searches suggest:
  1. do this
  2. or that
`
	if p.String() != want {
		t.Errorf("the text is:%s\nwant:%s", p.String(), want)
	}
}

func TestTrendOfLevels(t *testing.T) {
	for want, sizeAt := range map[string]func(depth int64) int64{
		"growing 2.0 times a level": func(d int64) int64 { return 1 << max(0, d-100) },
		"growing slowly":            func(d int64) int64 { return 1 + 3*d*d },
		"steady since depth 100":    func(d int64) int64 { return min(1+d, 50) * (1 + d%2) },
		"shrinking slowly":          func(d int64) int64 { return 200 - d },
		"shrinking":                 func(d int64) int64 { return 121 - d },
	} {
		var levels []int64
		for depth := range int64(121) {
			levels = append(levels, sizeAt(depth))
		}
		if got := levelsText(levels); !strings.HasSuffix(got, "; "+want) {
			t.Errorf("%q, want %q at its end", got, want)
		}
	}
}
