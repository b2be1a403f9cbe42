package engine

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/lua"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// miniredis reads numbers as Go does. Redis has no integer with a plus sign or a leading zero, and reads floats as C does.

// integers returns a command whose arguments at some indexes are integers, as are those after the options that take some.
func integers(do correction, indexes ...int) correction {
	return func(r *run, args []string) resp.Value {
		all := slices.Clone(indexes)
		for i := 3; i < len(args)-1; i++ {
			switch strings.ToUpper(args[i]) {
			case "LIMIT":
				all = append(all, i+1, i+2)
			case "COUNT", "RANK", "MAXLEN":
				all = append(all, i+1)
			}
		}
		args = slices.Clone(args)
		for _, i := range all {
			if i < len(args) && isIntegerOnlyInGo(args[i]) {
				args[i] = "no integer" // miniredis rejects this, at the right point among its other checks
			}
		}
		return do(r, args)
	}
}

func isIntegerOnlyInGo(s string) bool {
	n, err := strconv.ParseInt(s, 10, 64)
	return err == nil && itoa(n) != s
}

// keyFirst returns a command that ignores its arguments from the third word on if its key does not exist.
func keyFirst(do correction, instead ...string) correction {
	return func(r *run, args []string) resp.Value {
		if !r.mini.Exists(args[1]) {
			return r.pass(slices.Concat(args[:2], instead))
		}
		return do(r, args)
	}
}

// increment is INCR and its like.
func increment(r *run, args []string) resp.Value {
	if len(args) == 3 && mustInteger(args[2]) == math.MinInt64 && args[0] == "DECRBY" {
		reject("ERR decrement would overflow")
	}
	if old := r.call("GET", args[1]); old.Kind == resp.Bulk && !old.Nil {
		mustInteger(old.Text)
	}
	return r.pass(args)
}

var plainFloat = regexp.MustCompile(`^[-+]?(?i:(\d+\.?\d*|\.\d+)(e[-+]?\d+)?|inf)$`)

// checkFloat rejects what is no float, and refuses the rare spellings that C can read, and on which Go can disagree.
func checkFloat(text, message string) {
	_, err := strconv.ParseFloat(text, 64)
	if plainFloat.MatchString(text) && err == nil {
		return
	}
	trimmed := strings.TrimSpace(text)
	n, length := lua.ScanNumber(trimmed)
	if length == len(trimmed) && !math.IsNaN(n) && (text != "" || message == noBound) {
		refuse("the number %s is not supported in this form", resp.Quote(text))
	}
	reject("%s", message)
}

const (
	noFloat = "ERR value is not a valid float"
	noBound = "ERR min or max is not a float"
)

// bounded returns a command whose third and fourth word are bounds of scores.
func bounded(do correction) correction {
	return func(r *run, args []string) resp.Value {
		checkFloat(strings.TrimPrefix(args[2], "("), noBound)
		checkFloat(strings.TrimPrefix(args[3], "("), noBound)
		return integers(do)(r, args)
	}
}
