package flags

//lint:file-ignore SA1019 this file serves the command lines of earlier releases

import (
	"math"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// readFormerReductions reads a list of the values that --reduce had in the first release.
// The report has a note about them.
func readFormerReductions(c *command.Call, o *explorer.Options) {
	all := explorer.Reductions()
	for name := range strings.SplitSeq(c.String("reduce"), ",") {
		i := slices.IndexFunc(all, func(r explorer.Reduction) bool { return r.String() == name })
		if i < 0 {
			c.Failf("--reduce %s: it must be none", c.String("reduce"))
			return
		}
		o.Reduce = append(o.Reduce, all[i])
	}
}

// readFormerFaults reads the faults that a service had in release v0.1.0, where its fakes and processes were
// agents. It warns of each one that means something else today, and returns the number of lost messages.
func readFormerFaults(c *command.Call, base *trace.Setting) (lost int) {
	inheritFaults(c, base)
	for _, flag := range []string{"start", "from"} {
		if c.IsSet(flag) {
			c.Failf("--%s does not apply to a service", flag)
		}
	}
	if c.IsSet("restart") && c.String("restart") != "all" {
		c.Warnf("--restart: every process of a service can restart")
	}
	if value(c, "network", model.Bag, model.ParseNetwork).Ordered() {
		c.Warnf("--network has no effect: a call that has timed out can still take effect after later ones")
	}
	c.Unexplored = unexploredFaults(c)
	for _, flag := range c.Unexplored {
		c.Warnf("%s is not explored, so the search cannot show that a property holds: a service has only --max-restarts K, --max-timeouts K and --param cancels=K", flag)
	}
	lost = Number(c, "max-drops", 0, math.MaxInt16, 1)
	if !c.Bool("lossy") || lost == 0 {
		return 0
	}
	c.Warnf("--lossy: a lost call or answer is a timeout, so this means --max-timeouts %d, unless more are allowed", lost)
	return lost
}

// inheritFaults sets the flags for the former faults in the setting of a stored path or checkpoint.
func inheritFaults(c *command.Call, base *trace.Setting) {
	words := base.Flags()
	for i, word := range words {
		switch word {
		case "--lossy":
			c.Default("lossy", "true")
		case "--network", "--wipe", "--crash", "--max-wipes", "--max-crashes", "--max-drops", "--max-duplicates", "--max-disconnects":
			if i+1 < len(words) {
				c.Default(word[2:], words[i+1])
			}
		}
	}
}

// unexploredFaults returns the flags that ask for faults which a service does not have.
func unexploredFaults(c *command.Call) (flags []string) {
	for _, f := range []struct {
		flag   string
		budget model.Budget
	}{
		{"wipe", model.Wipes},
		{"crash", model.Crashes},
		{"max-duplicates", model.Duplicates},
		{"max-disconnects", model.Disconnects},
		{"max-power-failures", model.PowerFailures},
	} {
		most := Number(c, "max-"+f.budget.String(), 0, math.MaxInt32, 1)
		if c.IsSet(f.flag) && most > 0 {
			flags = append(flags, "--"+f.flag)
		}
	}
	if c.String("network") == model.Set.String() {
		flags = append(flags, "--network set")
	}
	return flags
}
