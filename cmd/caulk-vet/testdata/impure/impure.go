// Package impure has a report besides a note.
package impure

import "github.com/caulk-go/caulk/model"

var calls model.Counter

var _ = model.Always("impure", func() error {
	calls %= 2
	return nil
})
