package algos_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// row is a setting of an algorithm, with the expected result.
type row struct {
	algo    string
	agents  int                   // 0: the algorithm's default
	params  map[string]int        // missing parameters have their defaults
	setting func(s *model.System) // changes the default system; nil leaves it
	options explorer.Options
	reduced bool // the search is reduced, because counting all states takes too long
	want    scenario.Want
	long    bool // takes more than half a second: only in a long run
}

// rows are those of all families, in the order of algos.All.
func rows() []row {
	return slices.Concat(
		paxosRows(),
		laterMarkRows(),
		synodRows(),
		registerRows(),
		twoPhaseRows(),
		classicRows(),
		raftRows(),
		queueRows(),
		userFunctionRows(),
		cacheRows(),
		masterRows(),
		orswotRows(),
		gearmanRows(),
		xsyncRows(),
		searchRows(),
		rsyncRows(),
		faultRows(),
		electionRows(),
		echoRows(),
		benOrRows(),
	)
}

// TestTable explores every row, or the quickRows.
// A broken twin must fail with a shortest path of the given
// length, and a correct algorithm must hold in a complete search.
func TestTable(t *testing.T) {
	var cases []scenario.Case
	all := rows()
	if !longtest.Enabled() {
		all = quickRows(all)
	}
	for _, r := range all {
		s := r.system(t)
		r.options.NoReduction = !r.reduced
		cases = append(cases, scenario.Case{
			Name:    strings.Join(append([]string{r.algo}, r.flags(t)...), " "),
			System:  s,
			Options: r.options,
			Want:    r.want,
		})
	}
	scenario.Run(t, cases)
}

// quickRows returns one row of each algorithm. A broken one gets its first, and a correct one that with
// the fewest states.
func quickRows(all []row) (quick []row) {
	for _, r := range all {
		i := slices.IndexFunc(quick, func(q row) bool { return q.algo == r.algo })
		switch {
		case r.long:
		case i < 0:
			quick = append(quick, r)
		case quick[i].want.Verdict == explorer.Holds && r.want.States > 0 && r.want.States < quick[i].want.States:
			quick[i] = r
		}
	}
	return quick
}

// TestTableIsWhole checks that every algorithm has a row, also in a quick run. A correct
// algorithm needs a row with its number of states. A broken one needs a row with a
// violation and its path length, or with a halted agent.
func TestTableIsWhole(t *testing.T) {
	all := rows()
	for _, a := range algos.All() {
		pinned := slices.ContainsFunc(all, func(r row) bool {
			if r.algo != a.Name {
				return false
			}
			if a.Bug != "" {
				return r.want.Verdict == explorer.Violated && r.want.Property != "" && r.want.Moves != nil || len(r.want.Unhandled) > 0
			}
			return r.want.Verdict == explorer.Holds && r.want.States > 0
		})
		if !pinned {
			t.Errorf("no row says what comes of %s", a.Name)
		}
		if !slices.ContainsFunc(all, func(r row) bool { return r.algo == a.Name && !r.long }) {
			t.Errorf("%s has long rows only: add a smaller setting", a.Name)
		}
	}
	for _, r := range all {
		if r.want.Verdict == explorer.Holds && r.want.States == 0 || r.want.Verdict == explorer.Violated && r.want.Moves == nil {
			t.Errorf("%s %s: the row pins neither states nor moves", r.algo, strings.Join(r.flags(t), " "))
		}
	}
}

// TestBugFlags compares the BugFlags of each algorithm with its first row.
func TestBugFlags(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range rows() {
		a, err := model.FindAlgorithm(algos.All(), r.algo)
		if err != nil {
			t.Fatal(err)
		}
		if seen[r.algo] || a.Bug == "" {
			continue
		}
		seen[r.algo] = true
		if got, want := a.BugFlags, strings.Join(r.flags(t), " "); got != want {
			t.Errorf("%s: the bug is said to show with %q, and shows with %q", a.Name, got, want)
		}
	}
}

func (r row) system(t *testing.T) model.System {
	t.Helper()
	a, err := model.FindAlgorithm(algos.All(), r.algo)
	if err != nil {
		t.Fatal(err)
	}
	s, err := a.System(model.Config{Agents: r.agents, Params: r.params})
	if err != nil {
		t.Fatal(err)
	}
	if r.setting != nil {
		r.setting(&s)
	}
	return s
}

// flags returns the flags for the row's setting, without the algorithm's name.
func (r row) flags(t *testing.T) []string {
	t.Helper()
	standard := row{algo: r.algo}.system(t)
	s := r.system(t)
	if !maps.Equal(s.Starts, standard.Starts) {
		standard.Starts = nil // --start replaces the default starts
	}
	usual := trace.SettingOf(&standard).Flags()
	var flags []string
	for words := trace.SettingOf(&s).Flags(); len(words) > 0; {
		n := 1
		if len(words) > 1 && !strings.HasPrefix(words[1], "--") {
			n = 2
		}
		if !contains(usual, words[:n]) && !(words[0] == "--agents" && r.agents == 0) {
			flags = append(flags, words[:n]...)
		}
		words = words[n:]
	}
	return flags
}

// contains reports whether the words appear consecutively in the list.
func contains(list, words []string) bool {
	for i := range list {
		if i+len(words) <= len(list) && slices.Equal(list[i:i+len(words)], words) {
			return true
		}
	}
	return false
}

// wipe lets agents be wiped, with a limit on the total.
func wipe(most int, ids ...model.ID) func(*model.System) {
	return func(s *model.System) {
		s.Wipe = ids
		s.Budgets = map[model.Budget]int{model.Wipes: most}
	}
}

// holds is the expected result of a complete search of a correct algorithm.
func holds(states int) scenario.Want {
	return scenario.Want{Verdict: explorer.Holds, Strict: true, States: states, Halted: new(0), Inconsistent: new(0)}
}

// untested is holds for a setting that has checked too little.
func untested(states int) scenario.Want {
	want := holds(states)
	want.Verdict = explorer.Untested
	return want
}

// violated is the expected result for a broken algorithm: the property, and the length of
// the shortest path.
func violated(property string, moves int) scenario.Want {
	return scenario.Want{Verdict: explorer.Violated, Property: property, Moves: &moves}
}
