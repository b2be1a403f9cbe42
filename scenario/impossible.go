package scenario

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/sys/sweeps"
)

// impossiblePairs explains the failure of a test whose handler has called t.Error for a message that
// can never arrive in that state. Some proofs make such calls. The handler has the T of the test, and
// not that of a case, so the sign is a test that fails although none of its cases does.
type impossiblePairs struct {
	wereTried     atomic.Bool
	hasFailedCase atomic.Bool
}

// watchImpossiblePairs adds the explanation to the log of a test, if it is needed when all cases have ended.
func watchImpossiblePairs(t *testing.T) *impossiblePairs {
	t.Helper()
	w := new(impossiblePairs)
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() && w.wereTried.Load() && !w.hasFailedCase.Load() {
			t.Log("If a handler has failed this test, note that " + sweeps.Warning + ".")
		}
	})
	return w
}

// listen returns the context for the searches of a case. With -caulk.details, the warning also comes
// before the calls, because a handler that ends the process leaves no time for it afterwards.
func (w *impossiblePairs) listen(ctx context.Context) context.Context {
	return sweeps.WithListener(ctx, func() {
		isFirst := !w.wereTried.Swap(true)
		if isFirst && testflag.WantsDetails() {
			fmt.Fprintf(os.Stderr, "caulk: %s.\n", sweeps.Warning)
		}
	})
}

// noteResult must be called at the end of each case.
func (w *impossiblePairs) noteResult(ofCase *testing.T) {
	if ofCase.Failed() {
		w.hasFailedCase.Store(true)
	}
}
