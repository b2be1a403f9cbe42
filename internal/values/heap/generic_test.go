package heap_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/values/heap"
)

type callback struct{ call func() string }

//go:noinline
func namesType[T any]() *callback {
	return &callback{func() string { return fmt.Sprintf("%T", *new(T)) }}
}

//go:noinline
func captures[T any](x T) *callback { return &callback{func() string { return fmt.Sprint(x) }} }

func TestALiteralOfGenericCodeIsKnownByItsTypeArguments(t *testing.T) {
	type meters int
	digest := func(c *callback) string {
		sum, err := heap.New().Digest(c)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(sum)
	}
	first := digest(namesType[int]())
	for range 1000 { // at every place in a page
		if digest(namesType[int]()) != first {
			t.Fatal("two equal functions differ")
		}
	}
	if digest(namesType[meters]()) == first {
		t.Error("functions with the same code, but other types, are equal")
	}
}

func TestALiteralOfGenericCodeWithAVariableIsRefused(t *testing.T) {
	for range 1000 {
		for _, c := range []*callback{captures(1), captures("constant"), captures(new(int)), captures([12]int{})} {
			if _, err := heap.New().Digest(c); err == nil || !strings.Contains(err.Error(), "captured variables") {
				t.Fatalf("%s: the error is %v", c.call(), err)
			}
		}
	}
}
