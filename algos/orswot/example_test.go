package orswot_test

import (
	"fmt"

	"github.com/caulk-go/caulk/algos/orswot"
)

// Replica 1 removes an element while replica 2 adds it again. The add wins.
func Example() {
	var shared orswot.Set
	shared = orswot.Join(shared, shared.Add(1, "milk"))

	first := orswot.Join(shared, shared.Remove("milk"))
	second := orswot.Join(shared, shared.Add(2, "milk"))
	fmt.Println(first.Elements(), second.Elements())
	fmt.Println(orswot.Join(first, second).Elements())
	// Output:
	// [] [milk]
	// [milk]
}
