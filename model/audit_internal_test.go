package model

import (
	"reflect"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/audit"
)

func TestAuditListsTheOptionalMethods(t *testing.T) {
	some := reflect.TypeFor[int]()
	var want []string
	for _, o := range (agentTypes{some, some, some, some}).methods() {
		want = append(want, o.name)
	}
	if want = append(want, disconnectedName); !slices.Equal(audit.OptionalMethods, want) {
		t.Errorf("audit.OptionalMethods is %q, want %q", audit.OptionalMethods, want)
	}
}
