//lint:file-ignore SA1019 the former names are what is tested

package stepper_test

import (
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

func TestFormerNames(t *testing.T) {
	sys := keepers("2:a")
	sys.OtherStarts = []map[model.ID]string{{1: "2:b"}}
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	all, err := s.Starts()
	second, _ := s.StartAt(1)
	if err != nil || len(all) != 2 || !all[1].Equal(second) || all[0].Equal(second) {
		t.Fatalf("the starts are %v: %v", all, err)
	}
	if s.Named(second) != sys.Node(1).CanLabel() {
		t.Errorf("Named returns %t", s.Named(second))
	}
}
