package story

import (
	"testing"

	"github.com/caulk-go/caulk/internal/show/steps"
)

func TestWithinNamesThePackageThatTheUserCalls(t *testing.T) {
	stack := []steps.Frame{
		{Function: "codec.Read", File: "/mod/codec@v1.0.0/read.go", Line: 1},
		{Function: "db.send", File: "/mod/db@v1.0.0/conn.go", Line: 2},
		{Function: "db.retry", File: "/mod/db@v1.0.0/db.go", Line: 3},
		{Function: "db.Put", File: "/mod/db@v1.0.0/db.go", Line: 9},
		{Function: "shop.pay", File: "/shop/pay_test.go", Line: 4},
	}
	for want, frames := range map[string][]steps.Frame{
		", within db.send (conn.go:2, from db.go:3, from pay_test.go:4)": stack,
		", within shop.pay (pay_test.go:4)":                              stack[4:],
		", within codec.Read (read.go:1)":                                stack[:4],
	} {
		if got := Within(frames); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
