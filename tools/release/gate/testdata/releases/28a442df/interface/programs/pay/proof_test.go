package pay

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/scenario"
)

func TestFix(t *testing.T) {
	scenario.RunTwins(t, []scenario.Twins{{
		Algorithm: algorithm, Fix: "fixed", MustProve: true, Strict: true,
		Options: explorer.Options{Properties: []string{"charged once"}},
	}})
}
