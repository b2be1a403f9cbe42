package version

import (
	"testing"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

type (
	older struct{ Term, N int }
	newer struct{ Epoch, N int }
)

func TestAnOldValueIsShownInItsOwnType(t *testing.T) {
	o := Old{Value: older{1, 2}, Shown: newer{1, 2}}
	if got, want := canonical.Format(o), canonical.Format(older{1, 2})+oldRemark; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if fields := canonical.Brief(o); len(fields) != 2 || fields[0].Name != "Term" {
		t.Errorf("the fields are %v", fields)
	}
}

func TestWithChangesWhatPropertiesSee(t *testing.T) {
	o := Old{Value: older{1, 2}, Shown: newer{1, 2}}
	if got := Seen(With(o, newer{3, 4}, "N")); got != (newer{1, 4}) {
		t.Errorf("an old state becomes %v", got)
	}
	if got := With(newer{3, 4}, o, "N"); got != (newer{3, 2}) {
		t.Errorf("a new state becomes %v", got)
	}
}
