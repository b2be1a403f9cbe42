package direct

import (
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// walk calls see after each of some steps.
func walk(t *testing.T, sys *model.System, o Options, steps int, see func(*Walker)) {
	t.Helper()
	err := call.Watched(time.Minute, func(watch *call.Watch) error {
		w, err := New(sys, sys.Properties, watch, o)
		if err != nil {
			return err
		}
		for range steps {
			w.Step()
			see(w)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
