package bubble

import (
	"context"
	"fmt"
	"regexp"
	"runtime/pprof"
	"strings"
	"testing"
)

const caller = "goroutine 1 [running]:\nmain.main()\n\n"

func TestDumps(t *testing.T) {
	for _, c := range []struct{ dump, want string }{
		{`goroutine 7 gp=0x1 m=nil [select (scan) (durable), 3 minutes, synctest bubble 4] {"a]": ", synctest bubble 9"}:`, ""},
		{`goroutine 7 [select (durable), synctest bubble 4] {caulk: service}:`, ""},
		{`goroutine 7 [select (durable) (leaked), locked to thread, synctest bubble 4] {"a]": ", synctest bubble 9", b: " labels:"}:`, ""},
		{"goroutine 7 [sleep (durable), synctest bubble 4]:\n\n" + `goroutine 8 [IO wait] {a: ", synctest bubble 4"}:`, ""},
		{"goroutine 7 [IO wait, synctest bubble 4]:\n\ngoroutine 8 [sleep (durable), synctest bubble 5]:", ""},
		{"goroutine 7 [IO wait, synctest bubble 4]:", "network"},
		{"goroutine 7 [dreaming, synctest bubble 4]:", "does not understand"},
		{"goroutine 7 [dreaming (durable), synctest bubble 4]:", "does not understand"},
		{"goroutine 7 [sleep, synctest bubble the 4th]:", "does not understand"},
		{"goroutine 7 [sleep (durable), synctest bubble 4", "does not understand"},
		{"thread 7 sleeps", "does not understand"},
	} {
		got := censusOf(caller+c.dump, 0)
		if c.want == "" && (got.err() != nil || got.Waiting != 1) || !strings.Contains(fmt.Sprint(got.err()), c.want) {
			t.Errorf("%s: %+v, want %q", c.dump, got, c.want)
		}
	}
}

// Each change leaves the dump readable.
func TestChangedDumpsAreRefused(t *testing.T) {
	t.Setenv("GODEBUG", "tracebacklabels=1")
	dump, err := open(t).sampleDump()
	if err != nil || checkSample(dump) != nil {
		t.Fatalf("%v, %v in\n%s", err, checkSample(dump), dump)
	}
	for _, change := range [][2]string{
		{`, synctest bubble`, `, bubble`},
		{`, (synctest bubble \d+).*service.*`, `] {$1}:`},
		{`sync\.Mutex\.Lock,`, `semacquire,`},
		{`sleep \(durable\)`, `chan send (durable)`},
		{` \(durable\)`, `, durable`},
	} {
		err := checkSample(regexp.MustCompile(change[0]).ReplaceAllString(dump, change[1]))
		if err == nil || !strings.Contains(err.Error(), otherGo) {
			t.Errorf("with %s for %s: %v", change[1], change[0], err)
		}
	}
}

func TestSuspendWithLongLabels(t *testing.T) {
	t.Setenv("GODEBUG", "tracebacklabels=1")
	pprof.Do(t.Context(), pprof.Labels("a", strings.Repeat("b", 500)), func(context.Context) {
		b := open(t).New()
		defer b.Close(func() {})
		if _, err := b.Suspend(); err != nil || b.number == 0 {
			t.Errorf("the bubble has the number %d: %v", b.number, err)
		}
	})
}

func FuzzParseDump(f *testing.F) {
	f.Add(caller + "goroutine 7 [sync.Mutex.Lock, synctest bubble 4]:\nmain.f()\n\t/a/b.go:1 +0x1")
	f.Add(caller + "goroutine 7 [sleep (durable), synctest bubble 4] {a: b}:")
	f.Fuzz(func(t *testing.T, dump string) {
		c := censusOf(dump, 0)
		if c.active+c.Locked+c.Waiting > strings.Count(dump, "\n\ngoroutine ") {
			t.Errorf("%+v counts more goroutines than there are", c)
		}
	})
}
