package figure

import (
	"fmt"
	"testing"
)

func TestBestSource(t *testing.T) {
	all := sources{}
	for _, tt := range []struct {
		source string
		values int
		format string
		want   string
	}{
		{"Constant", 1, "on%c", ""},
		{"Step", maxPhases + 1, "at%c", ""},
		{"Count", 3, "Count %d", "Count"},
		{byLabel, 2, "%c", byLabel},
		{"Light", 2, "colour%c", "Light"},
		{"Role", 3, "role%c", "Role"},
		{byMethod, 1, "%c", byMethod},
	} {
		for i := range tt.values {
			all.add(map[string]string{tt.source: fmt.Sprintf(tt.format, 'a'+i)})
		}
		if got := all.best(); got != tt.want {
			t.Errorf("with %s, the source is %q, want %q", tt.source, got, tt.want)
		}
	}
}
