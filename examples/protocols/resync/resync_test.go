package resync

import (
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/scenario"
)

func TestFix(t *testing.T) {
	longtest.Require(t)
	scenario.RunTwins(t, []scenario.Twins{{
		Algorithm: Algorithm(), Fix: "fixed", Property: "the documents converge", MustProve: true, Strict: true,
	}})
}
