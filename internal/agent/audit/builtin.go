package audit

import (
	"reflect"
	"runtime"
	"strings"
)

// IsBuiltIn reports whether the Make of an algorithm is a function of package algos, as it is for
// all algorithms of algos.All.
func IsBuiltIn[C, S any](build func(C) S) bool {
	name := runtime.FuncForPC(reflect.ValueOf(build).Pointer()).Name()
	return strings.HasPrefix(name, "github.com/caulk-go/caulk/algos.")
}
