package service

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/search"
)

func TestAWeakSampleSaysSo(t *testing.T) {
	sampled := &explorer.Report{Bounds: []explorer.Bound{{Name: search.EffortBound}}}
	notes := func(samples int, endings search.Endings) string {
		return strings.Join(sampleNotes(&search.Test{Effort: 2}, &search.Result{Report: sampled, Samples: samples, Endings: endings}), "\n")
	}
	if text := notes(fewSamples, search.Endings{}); text != "" {
		t.Errorf("a good sample has the notes\n%s", text)
	}
	text := notes(10, search.Endings{Cut: 6, GivenUp: 3, Unmet: "paid: no row"})
	for _, want := range []string{"1 of them reached the end; 6 stopped", "warning: 3 of them were given up", `"paid: no row"`, "warning: so few", "effort=20"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
}

func TestASlowNewIsNamed(t *testing.T) {
	test, _ := journal(1)
	test.Faults = &Faults{}
	untyped, release, err := test.open(t)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	var took time.Duration
	untyped.SlowStart = time.Nanosecond
	untyped.Slow = func(d time.Duration) { took = d }
	if _, err := run(context.Background(), untyped, test.Options); err != nil || took == 0 {
		t.Errorf("the start has taken %v; %v", took, err)
	}
}
