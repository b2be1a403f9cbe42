package cases

import (
	"context"
	"testing"
	"uuid"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// NewV7 remembers its last ID, to make the next one larger. That memory must belong to the process.
func TestControlledUUIDsRiseWithinAProcess(t *testing.T) {
	requireCheck(t)
	items := service.NewTable("items", map[string]bool{})
	save := func(ctx context.Context) error {
		var last uuid.UUID
		for range 2 {
			id := uuid.NewV7()
			if id.Compare(last) <= 0 {
				return service.Reject("%v follows %v", id, last)
			}
			last = id
			if err := items.Put(ctx, id.String(), true); err != nil {
				return err
			}
		}
		return nil
	}
	holds(t, plain{
		Fakes:      fakes{items},
		Jobs:       jobs{job("first", save), job("second", save)},
		Faults:     &service.Faults{Crashes: 1},
		Properties: atEnd("all", func(v model.View) bool { return len(items.In(v)) >= 4 }),
	})
}
