package plan

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim/internal/legacy"
)

var sample = Plan{Seed: 7, Noise: Noise{Shuffle: true, Jitter: time.Millisecond}, Steps: []Step{
	{At: time.Second, Kind: Action, Node: 2, Name: `say "it"`, Arg: 3},
	{At: 2 * time.Second, Kind: Stall, Node: Previous, For: time.Second, After: 5, AtDisk: true},
	{At: 3 * time.Second, Kind: DiskError, Node: 1, Access: Sync, Skip: 2},
}}

func FuzzParse(f *testing.F) {
	f.Add(sample.File("p"))
	f.Add([]byte(sample.Word()))
	f.Fuzz(func(t *testing.T, content []byte) {
		ParseWord(string(content))
		p, err := Parse(content)
		if err != nil {
			return
		}
		word := p.Word()
		if again, ok := ParseWord(word); !ok || !again.Equal(p) || strings.Contains(word, "-") {
			t.Errorf("%+v becomes %s, and then %+v", p, word, again)
		}
	})
}

func TestFileKeepsAPlan(t *testing.T) {
	if p, err := Parse(sample.File("p")); err != nil || !p.Equal(sample) {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestAPlanKeepsItsFormat(t *testing.T) {
	for version, want := range map[string]legacy.Format{"v1": legacy.V1, "v2": legacy.V2, "v3": legacy.V3, "v4": legacy.V4, "v5": ""} {
		file := strings.Replace(string(sample.File("p")), "v5", version, 1)
		p, err := Parse([]byte(file))
		again, _ := ParseWord(p.Word())
		hasVersion := again.OldFormat == want
		if err != nil || !hasVersion || string(again.File("p")) != file {
			t.Errorf("%s: %+v, %v", version, again, err)
		}
	}
}

func TestDamagedFilesAreRefused(t *testing.T) {
	for want, change := range map[string][2]string{
		"no plan":           {"{", "["},
		"caulk/plan/v9":     {"v5", "v9"},
		"unknown kind":      {"stall", "flood"},
		"fits only a disk":  {`"Skip": 2`, `"IsReadOnly": true`},
		"fits only a stall": {`"Skip": 2`, `"AtNested": true`},
		"unknown access":    {"sync", "spin"},
		"out of range":      {`"At": 1`, `"At": -1`},
		"does not fit":      {`"stall"`, `"reset"`},
		"noise is out of r": {`"Jitter": 1`, `"Jitter": -1`},
	} {
		_, err := Parse([]byte(strings.Replace(string(sample.File("p")), change[0], change[1], 1)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	for _, change := range [][2]string{
		{"v5", "v9"}, {"stall", "flood"}, {`"At": 1`, `"At": -1`}, {`"Jitter": 1`, `"Jitter": -1`},
		{`"stall"`, "stall"}, {`"stall"`, "7"}, {`"Jitter": 1`, `"Jitter": 0.1`},
	} {
		before, after, _ := strings.Cut(string(sample.File("p")), change[0])
		want := fmt.Sprintf("line %d: ", 1+strings.Count(before, "\n"))
		for _, end := range []string{"\n", "\r\n", "\r"} {
			_, err := Parse([]byte(strings.ReplaceAll(before+change[1]+after, "\n", end)))
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s with %q: %v, want %q", change[1], end, err, want)
			}
		}
	}
}

func TestFits(t *testing.T) {
	actions := []ActionShape{{Name: sample.Steps[0].Name}}
	if sample.Fits(Shape{Nodes: 2, Actions: actions}) != nil || sample.Fits(Shape{Nodes: 1, Actions: actions}) == nil || sample.Fits(Shape{Nodes: 2}) == nil {
		t.Error("a plan must fit exactly the shapes that have its nodes and actions")
	}
}
