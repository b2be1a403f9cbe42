// Package copies drops the results of methods that change only a copy.
package copies

import "github.com/caulk-go/caulk/model"

func change(sys *model.System) {
	sys.WithFaults()            // want `note: the result of WithFaults is not used`
	sys.Properties[0].When(nil) // want `note: the result of When is not used`

	*sys = sys.WithFaults()
	sys.AllowConcurrentCalls()
	sys.Check()
}
