package plan

import (
	"bytes"
	"strings"
	"testing"
)

func TestIgnoredKeys(t *testing.T) {
	content := Plan{Seed: 1, Steps: []Step{{Kind: Action}}}.File("durable")
	if warnings := IgnoredKeys(content); warnings != nil {
		t.Errorf("an unchanged file has the warnings %q", warnings)
	}
	warnings := IgnoredKeys(bytes.Replace(content, []byte(`"Kind"`), []byte(`"Knid"`), 1))
	if len(warnings) != 1 || !strings.Contains(warnings[0], `"Knid" is unknown`) {
		t.Errorf("the warnings are %q", warnings)
	}
}
