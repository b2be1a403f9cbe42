package cli

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// scenarioSubject is the command.Subject in a case of package scenario.
type scenarioSubject struct {
	agentsSubject
	defaults *trace.Setting
}

func (s scenarioSubject) ReadSystem(c *command.Call, base *trace.Setting) *model.System {
	if base == nil || base.Algo == "" {
		base = s.defaults
	}
	return s.agentsSubject.ReadSystem(c, base)
}

// isOfTest reports whether a command runs in a case of package scenario. The setting of the case
// then takes the place of the algorithm's, and does not follow --agents and --param.
func isOfTest(c *command.Call) bool {
	_, isScenario := c.Subject.(scenarioSubject)
	return isScenario
}

// notWithEffort returns the flags that do not go with --effort.
func notWithEffort() []string {
	return []string{"search", "shard", "depth", "max-states", "keep-going", "checkpoint", "resume", "machines"}
}

// useScenario makes the options of a case the defaults of a command, except those that the user's flags contradict.
func useScenario(c *command.Call, s *servicetest.Scenario) {
	if !c.Has("property") && len(s.Properties) > 0 {
		c.Algorithms[0] = withOnly(c.Algorithms[0], s.Properties)
	}
	for _, caveat := range s.Accept {
		c.Add("accept", strings.TrimSuffix(string(caveat.Kind)+"="+caveats.NameOf(caveat), "="))
	}
	var replaced []string
	switch {
	case c.IsSet("effort"):
		replaced = notWithEffort()
	case c.IsSet("search"):
		replaced = []string{"effort", "aim", "seed", "shard"}
	case c.IsSet("shard") && slices.Contains(s.Flags, explorer.AimAtDeepBugs.String()):
	case c.IsSet(notWithEffort()...) && slices.Contains(s.Flags, "--effort"), !c.Has("effort"):
		replaced = []string{"effort", "aim", "seed"}
	}
	for i, word := range s.Flags {
		name, isFlag := strings.CutPrefix(word, "--")
		if !isFlag || !c.Has(name) || slices.Contains(replaced, name) {
			continue
		}
		value := "true"
		if i+1 < len(s.Flags) && !strings.HasPrefix(s.Flags[i+1], "--") {
			value = s.Flags[i+1]
		}
		c.Default(name, value)
	}
}

// withOnly returns an algorithm whose systems have only some of their properties.
func withOnly(a model.Algorithm, properties []string) model.Algorithm {
	build := a.Make
	a.Make = func(c model.Config) model.System {
		sys := build(c)
		sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return !slices.Contains(properties, p.Name) })
		return sys
	}
	return a
}
