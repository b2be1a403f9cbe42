package checkout

import (
	"os"
	"testing"
)

// A wrong skip in a checkout would silently turn other tests off.
func TestRequireSkipsExactlyWhereDataIsMissing(t *testing.T) {
	_, err := os.Stat("../../../testdata/marks.json")
	hasData := err == nil
	hasRun := false
	t.Run("guarded", func(t *testing.T) {
		Require(t)
		hasRun = true
	})
	if hasRun != hasData {
		t.Errorf("the guarded test has run: %t; the data is there: %t", hasRun, hasData)
	}
}
