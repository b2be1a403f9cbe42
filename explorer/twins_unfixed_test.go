package explorer_test

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// keypad is the state of an agent that types keys. Only the plain value of Since has its time zone.
type keypad struct {
	Typed string
	Since time.Time
}

const secretKeys = "314154265302"

// typist returns a system that fails if the secret was typed and a condition is true. If it may
// mistype, no search guesses the secret, and only the path of a twin that may not leads there.
func typist(mayMistype bool, isBad func(keypad) bool) model.System {
	agent := scripted[keypad, int]{}
	for _, key := range "0123456" {
		agent.actions = append(agent.actions, action(string(key), func(s keypad) (keypad, []model.Message[int], bool) {
			s.Typed += string(key)
			s.Since = time.Unix(0, 0).In(time.FixedZone("east", 3600))
			isAllowed := mayMistype || strings.HasPrefix(secretKeys, s.Typed)
			return s, nil, isAllowed && len(s.Typed) <= len(secretKeys)
		})...)
	}
	sys := systemOf(model.Of(agent))
	sys.Properties = []model.Property{model.EachAgent("shut", func(_ model.ID, s keypad) error {
		return errorIf(s.Typed == secretKeys && isBad(s))
	})}
	return sys
}

func TestAFixThatFailsOnTheKnownPathInASmallerSize(t *testing.T) {
	twin := func(isFixed bool) explorer.Twin {
		a := &model.Algorithm{Params: []model.Param{{Name: "size", Min: 1, Default: 2, Max: 2, IsSize: true}}}
		a.Make = func(c model.Config) model.System {
			return typist(isFixed, func(keypad) bool { return !isFixed || c.Params["size"] == 1 })
		}
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		return explorer.Twin{System: sys, Algorithm: a}
	}
	r, err := explorer.ExploreTwinsWithWork(t.Context(), twin(false), twin(true), 4*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	if r.Fixed.Violation == nil || r.Fixed.Effort.Lowered["size"] != 1 {
		t.Errorf("the fixed twin is %s, with the effort %+v", r.Fixed.Verdict, r.Fixed.Effort)
	}
}

func TestAFixThatFailsOnTheKnownPathAsPlainGo(t *testing.T) {
	hasZone := func(s keypad) bool { return s.Since.Hour() == 1 }
	broken, fixed := typist(false, hasZone), typist(true, hasZone)
	fixed.Boundary = func(v model.View) bool { return strings.HasPrefix(secretKeys, model.StateOf[keypad](v, 1).Typed) }
	r, err := explorer.ExploreTwins(t.Context(), explorer.Twin{System: broken}, explorer.Twin{System: fixed}, explorer.Options{Effort: 1})
	if err != nil || r.Fixed == nil {
		t.Fatalf("%+v, %v", r, err)
	}
	if v := r.Fixed.Violation; v == nil || !v.IsOnlyAsPlainGo || v.Moves != len(secretKeys) || r.Fixed.Verdict != explorer.Violated {
		t.Errorf("the fixed twin is %s, with the violation %+v", r.Fixed.Verdict, v)
	}
}

// A failure that only the form of an empty slice causes is a caveat on that path, too.
func TestAFixMayRelyOnTheFormsOfCopies(t *testing.T) {
	twin := func(first []string, isBad func([]string) bool) explorer.Twin {
		step := action("step", func(s diary) (diary, words, bool) {
			if s.Balance == 0 {
				return diary{Balance: 1, Log: first}, nil, true
			}
			return diary{Balance: 2, IsBad: isBad(s.Log)}, nil, s.Balance == 1
		})
		sys := systemOf(model.Of(scripted[diary, string]{actions: step}))
		sys.Properties = []model.Property{model.EachAgent("good", func(_ model.ID, s diary) error { return errorIf(s.IsBad) })}
		return explorer.Twin{System: sys}
	}
	broken := twin(make([]string, 1, 8), func(log []string) bool { return cap(log) == 8 })
	fixed := twin([]string{}, func(log []string) bool { return log != nil })
	r, err := explorer.ExploreTwins(t.Context(), broken, fixed, explorer.Options{Effort: 1})
	if err != nil || r.Fixed == nil {
		t.Fatalf("%+v, %v", r, err)
	}
	if r.Fixed.Verdict != explorer.Holds || !hasCaveat(r.Fixed, explorer.CaveatPlainGo, "good") {
		t.Errorf("the fixed twin is %s, with the caveats %v", r.Fixed.Verdict, r.Fixed.Caveats)
	}
}
