package story

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/show/steps"
)

// folded folds a story of calls, which are separated by commas. "." is a second, and "slow" an hour with parked loops. A call that starts
// with "put" changes the data, and one that starts with ">" follows from the step before it. A log comes after "|".
func folded(text string) string {
	s := &steps.Story{Start: steps.Step{Data: []any{0}}}
	var roles []role
	last := s.Start
	for i, what := range strings.Split(text, ", ") {
		what, follows := strings.CutPrefix(what, ">")
		what, log, hasLog := strings.Cut(what, "|")
		step := steps.Step{What: what, Time: last.Time, Data: last.Data}
		r := role{kind: action, subject: what}
		switch {
		case what == ".":
			r = role{kind: pause}
			step.Time += time.Second
		case what == "slow":
			r = role{kind: slowPause}
			step.Time += time.Hour
		case what == "crash":
			r = role{isCostly: true}
		case strings.HasPrefix(what, "put"):
			step.Data = []any{i + 1}
		}
		if follows {
			r.cause = i
		}
		if hasLog {
			step.Logs = []steps.Log{{Text: log}}
		}
		s.Steps = append(s.Steps, step)
		roles = append(roles, r)
		last = step
	}
	var texts []string
	for _, step := range fold(s, roles, true) {
		texts = append(texts, step.What)
	}
	return strings.Join(texts, "; ")
}

func TestFold(t *testing.T) {
	const token1, token2 = "68ccfbf9-11a8-4dd8-af96-baf4ee217208", "8d55acd3-2f90-4677-b14a-b284183d0496"
	for name, c := range map[string]struct{ story, want string }{
		"loops with different periods": {"a, put, ., a, ., put, a, ., z", "a; put; 3s later, after repeats of steps 1 (2 times) and 2; z"},
		"few repeats":                  {"a, ., a, z", "a; .; a; z"},
		"the last step":                {"a, ., a, ., a", "a; 2s later, after repeats of step 1; a"},
		"polls with times":             {"a 946684801, ., a 946684802, ., z", "a 946684801; 2s later, after repeats of step 1; z"},
		"polls with tokens":            {token1 + ", ., " + token2 + ", ., z", token1 + "; 2s later, after repeats of step 1; z"},
		"writes with tokens":           {"put " + token1 + ", ., put " + token2 + ", ., z", "put " + token1 + "; .; put " + token2 + "; .; z"},
		"a write after a fault":        {"put, crash, ., put, ., crash, z", "put; crash; .; put; .; crash; z"},
		"a read before a new step":     {"a, ., a, >a, >a, >put", "a; 1s later, after repeats of step 1 (2 times); a; put"},
		"a new log":                    {"a|try 1, ., a|try 2, ., a|gives up, ., z", "a; 2s later, after repeats of step 1; a; .; z"},
		"a slow loop":                  {"a, ., a, a, slow, z", "a; 1s later, after repeats of step 1 (2 times); slow; z"},
		"a slow loop without effect":   {"a, slow, a, ., z", "a; 1h0m1s later, after repeats of step 1; z"},
	} {
		if got := folded(c.story); got != c.want {
			t.Errorf("%s:\n%s, want\n%s", name, got, c.want)
		}
	}
}
