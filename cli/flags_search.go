package cli

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	urfave "github.com/urfave/cli/v2"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

const searchCategory = "The search"

// orderFlags are the flags for the order of the search.
func orderFlags() []urfave.Flag {
	return []urfave.Flag{
		&urfave.StringFlag{Name: "search", Category: searchCategory, Usage: "`ORDER` bfs, breadth first: finds shortest paths; dfs, depth first, one worker: finds deep violations early, with longer paths; random, walks from the start: for systems too large to finish, proves nothing (default: bfs)"},
		&urfave.StringFlag{Name: "seed", Category: searchCategory, Usage: "`N` seed of a random search: the same seed gives the same walks (default: 0)"},
		&urfave.StringFlag{Name: "shard", Category: searchCategory, Usage: "`I/N` make only part I of N of the random walks; merge combines the reports"},
		&urfave.StringFlag{Name: "reduce", Category: searchCategory, Usage: "`HOW` none: count every state (default: a search of more than 65,536 states removes messages that will be ignored for ever, if that helps; the result is the same)"},
		&urfave.BoolFlag{Name: "keep-going", Category: searchCategory, Usage: "continue past a violation"},
	}
}

// boundFlags are the flags for the properties and the limits of the search.
func boundFlags() []urfave.Flag {
	return []urfave.Flag{
		&urfave.StringFlag{Name: "property", Category: searchCategory, Usage: "`NAMES` check these only, separated by commas (default: all)"},
		&urfave.StringFlag{Name: "depth", Category: searchCategory, Usage: "`D` explore paths of at most D moves; 0: the start state only"},
		&urfave.StringFlag{Name: "max-states", Category: searchCategory, Usage: "`N` end the search at this number of states"},
		&urfave.StringFlag{Name: "max-time", Category: searchCategory, Usage: "`D` end the search after this time: 30s, 5m, 1h30m"},
		&urfave.StringFlag{Name: "max-memory", Category: searchCategory, Usage: "`SIZE` end the search before the process uses more memory: 500MB, 2GiB (MB = 10^6 bytes, MiB = 2^20)"},
		&urfave.StringFlag{Name: "workers", Category: searchCategory, Usage: "`W` number of goroutines; the result does not depend on it (default: one for each core)"},
		&urfave.StringFlag{Name: "handler-time", Category: searchCategory, Usage: "`D` how long one call of a handler may take (default: 10s)"},
	}
}

const maxWorkers = 1024 // more than any machine can use

// searchOptions reads those of the search flags that the command has.
func searchOptions(c *urfave.Context, sys *model.System) (o explorer.Options, err error) {
	o.KeepGoing = c.Bool("keep-going")
	depth, err := numberFlag(c, "depth", 0, math.MaxInt32, -1)
	if err != nil {
		return o, err
	}
	if depth >= 0 {
		o.Depth = new(int(depth))
	}
	if o.MaxStates, err = numberFlag(c, "max-states", 1, math.MaxInt64, 0); err != nil {
		return o, err
	}
	workers, err := numberFlag(c, "workers", 1, maxWorkers, 0)
	if err != nil {
		return o, err
	}
	o.Workers = int(workers)
	if o.MaxTime, err = durationFlag(c, "max-time", 0); err != nil {
		return o, err
	}
	if text := c.String("max-memory"); text != "" {
		if o.MaxMemory, err = memorySize(text); err != nil {
			return o, usagef("--max-memory: %s", err)
		}
	}
	if o.HandlerTime, err = durationFlag(c, "handler-time", 0); err != nil {
		return o, err
	}
	if err := orderOptions(c, &o); err != nil {
		return o, err
	}
	o.Properties, err = propertyNames(c.String("property"), sys)
	return o, err
}

// orderOptions sets the options for orderFlags, and rejects combinations that have no
// meaning.
func orderOptions(c *urfave.Context, o *explorer.Options) (err error) {
	if o.Search, err = searchOrder(c.String("search")); err != nil {
		return err
	}
	if o.Search == explorer.DFS && o.Workers > 1 {
		return usagef("--workers %d: --search %s uses one worker", o.Workers, o.Search)
	}
	if o.Seed, err = seedFlag(c); err != nil {
		return err
	}
	if c.IsSet("seed") && o.Search != explorer.Random {
		return &usageError{fmt.Sprintf("--seed %d: only a random search has a seed", o.Seed), "add --search random"}
	}
	if o.Shard, err = shardFlag(c, o.Search); err != nil {
		return err
	}
	if o.Search == explorer.Random && o.MaxTime == 0 && o.MaxStates == 0 {
		return &usageError{"--search random: a random search needs a limit", "add --max-time D or --max-states N"}
	}
	if how := c.String("reduce"); how != "" && how != "none" {
		return usagef("--reduce %s: it must be none", how)
	}
	o.NoReduction = c.IsSet("reduce")
	return nil
}

// orderText returns the order of a search in words.
func orderText(search string) string {
	switch search {
	case explorer.DFS.String():
		return "depth first"
	case explorer.Random.String():
		return "by random walks"
	}
	return "breadth first"
}

func searchOrder(name string) (explorer.Search, error) {
	for _, order := range []explorer.Search{explorer.BFS, explorer.DFS, explorer.Random} {
		if name == order.String() {
			return order, nil
		}
	}
	if name == "" {
		return explorer.BFS, nil
	}
	return 0, usagef("--search %s: it must be bfs, dfs or random", name)
}

// propertyNames reads --property. It returns nil without that flag.
func propertyNames(text string, sys *model.System) ([]string, error) {
	if text == "" {
		return nil, nil
	}
	var known []string
	for _, p := range sys.Properties {
		known = append(known, p.Name)
	}
	var names []string
	for _, name := range strings.Split(text, ",") {
		if !slices.Contains(known, name) {
			return nil, usagef("--property %s: %s has no property %q: it has %s", text, sys.Name, name, enumerate(known, "and"))
		}
		if slices.Contains(names, name) {
			return nil, usagef("--property %s: %s is named twice", text, name)
		}
		names = append(names, name)
	}
	return names, nil
}

func sortedKeys[K ~int | ~string, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
