package flags

import (
	"maps"

	"github.com/caulk-go/caulk/model"
)

// NodeDefaults returns the parameters that the commands node and run give an algorithm in place of its defaults.
func NodeDefaults(a *model.Algorithm) map[string]int {
	params := map[string]int{}
	maps.Copy(params, a.Deployed)
	maps.Copy(params, a.CommandDefaults)
	return params
}
