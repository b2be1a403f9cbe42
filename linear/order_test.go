package linear

import (
	"errors"
	"fmt"
	"testing"
)

func TestLongestOrder(t *testing.T) {
	type registerViolation = *violation[string, RegisterCall[string], string]
	var written History[RegisterCall[string], string]
	written = written.Invoke(1, Write("a")).Return(1, "")
	unknown := Register("")
	unknown.Unknown = func(result string) bool { return result == "timeout" }
	for want, err := range map[string]error{
		`[] [] map[0:""]`:                          Register("").Check(History[RegisterCall[string], string]{}.Invoke(1, Read[string]()).Return(1, "x")),
		`[0] ["a"] map[1:"a"]`:                     Register("").Check(written.Invoke(2, Read[string]()).Return(2, "").Invoke(3, Read[string]()).Return(3, "a")),
		`[0 1] ["a" "a" or "b"] map[2:"a" or "b"]`: unknown.Check(written.Invoke(2, Write("b")).Return(2, "timeout").Invoke(3, Read[string]()).Return(3, "")),
	} {
		v, ok := errors.AsType[registerViolation](err)
		if !ok {
			t.Fatalf("want a violation, got %v", err)
		}
		if got := fmt.Sprint(v.LongestOrder()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
