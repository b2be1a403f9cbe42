//go:build cgo

package cases

import (
	"os/user"
	"testing"

	"github.com/caulk-go/caulk/sim"
)

func TestCgoIsRefused(t *testing.T) {
	refused(t, only(0, 1), alone(func(*sim.World) { user.Lookup("nobody") }), "cgo is not simulated", "user.Lookup", "cgo_test.go:")
}
