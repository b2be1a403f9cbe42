package trace

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// Setting describes a system, so that the reader of a report or path file can create it
// again. Its JSON names are a contract: fields are added, never renamed.
type Setting struct {
	Algo    string              `json:"algo"`
	Agents  int                 `json:"agents"`
	Params  map[string]int      `json:"params"`
	Starts  map[model.ID]string `json:"starts"`
	Network string              `json:"network"`
	Lossy   bool                `json:"lossy"`
	Wipe    []model.ID          `json:"wipe"`
	Restart []model.ID          `json:"restart"`
	Crash   []model.ID          `json:"crash"`
	Budgets map[string]int      `json:"budgets"` // by model.Budget.String; others are unlimited

	TimersLast   bool `json:"timers_last,omitempty"`
	SlowRestarts bool `json:"slow_restarts,omitempty"`
	MaxBehind    *int `json:"max_behind,omitempty"`

	// Upgrade is model.System.Upgrade. It has no flag, and Apply ignores it.
	Upgrade []model.ID `json:"upgrade,omitempty"`

	// From names the start state if it comes from a trace. Apply ignores it: the caller
	// must load that state.
	From string `json:"from,omitempty"`

	// OtherStarts are the further start states. They have no flags.
	OtherStarts []map[model.ID]string `json:"other_starts,omitempty"`
}

// SettingOf returns the setting of a system. Of its lists and maps, only OtherStarts and Upgrade
// can be nil.
func SettingOf(s *model.System) Setting {
	setting := Setting{
		Algo: s.Name, Agents: len(s.Agents), Params: s.Params, Starts: s.Starts, OtherStarts: s.OtherStarts, Network: s.Network.String(),
		Lossy: s.Lossy, Wipe: s.Wipe, Restart: s.Restart, Crash: s.Crash, Budgets: map[string]int{}, TimersLast: s.TimersLast,
		SlowRestarts: s.SlowRestarts, MaxBehind: s.MaxBehind, Upgrade: s.Upgrade,
	}
	for b, n := range s.Budgets {
		setting.Budgets[b.String()] = n
	}
	if s.Snapshot != nil {
		setting.From = s.Snapshot.From
	}
	return setting.complete()
}

// complete returns a deep copy in the form in which settings are compared and written:
// only OtherStarts and Upgrade can be nil, and lists of agents are sorted, without duplicates.
func (s Setting) complete() Setting {
	params, starts, budgets := map[string]int{}, map[model.ID]string{}, map[string]int{}
	maps.Copy(params, s.Params)
	maps.Copy(starts, s.Starts)
	maps.Copy(budgets, s.Budgets)
	s.Params, s.Starts, s.Budgets = params, starts, budgets
	for _, ids := range []*[]model.ID{&s.Wipe, &s.Restart, &s.Crash} {
		sorted := append([]model.ID{}, *ids...)
		slices.Sort(sorted)
		*ids = slices.Compact(sorted)
	}
	s.Upgrade = slices.Compact(slices.Sorted(slices.Values(s.Upgrade)))
	if s.MaxBehind != nil {
		s.MaxBehind = new(*s.MaxBehind)
	}
	s.OtherStarts = slices.Clone(s.OtherStarts)
	for i, other := range s.OtherStarts {
		s.OtherStarts[i] = map[model.ID]string{}
		maps.Copy(s.OtherStarts[i], other)
	}
	return s
}

// System creates the system, with an algorithm that can be another than Algo. Errors
// have one line.
func (s Setting) System(a *model.Algorithm) (model.System, error) {
	sys, err := a.System(model.Config{Agents: s.Agents, Params: s.Params})
	if err != nil {
		return model.System{}, err
	}
	err = s.Apply(&sys)
	return sys, err
}

// Apply replaces the network, starts, faults, budgets, TimersLast, SlowRestarts and MaxBehind of a system
// by those of the setting. If the setting has no network, the system keeps its own. Errors have one line.
func (s Setting) Apply(sys *model.System) error {
	s = s.complete()
	if s.Network != "" {
		network, err := model.ParseNetwork(s.Network)
		if err != nil {
			return err
		}
		sys.Network = network
	}
	sys.Starts, sys.OtherStarts = s.Starts, s.OtherStarts
	sys.Lossy, sys.Wipe, sys.Restart, sys.Crash = s.Lossy, s.Wipe, s.Restart, s.Crash
	sys.TimersLast, sys.SlowRestarts, sys.MaxBehind = s.TimersLast, s.SlowRestarts, s.MaxBehind
	sys.Budgets = map[model.Budget]int{}
	for _, name := range slices.Sorted(maps.Keys(s.Budgets)) {
		b, exists := engine.Named(model.AllBudgets(), name)
		if !exists {
			return unknownBudget(name)
		}
		sys.Budgets[b] = s.Budgets[name]
	}
	for _, starts := range sys.AllStarts() {
		for _, id := range slices.Sorted(maps.Keys(starts)) {
			if !utf8.ValidString(starts[id]) {
				return fmt.Errorf("cannot start agent %d with %q: the value must be UTF-8", id, starts[id])
			}
		}
	}
	return sys.Check()
}

// Flags returns the flags of the command line that describe the system, including those
// that are defaults of the algorithm. There is no flag to start no agent: if the setting
// has no starts, those of the algorithm apply.
func (s Setting) Flags() []string {
	s = s.complete()
	flags := []string{"--algo", s.Algo, "--agents", strconv.Itoa(s.Agents)}
	add := func(given bool, words ...string) {
		if given {
			flags = append(flags, words...)
		}
	}
	for _, param := range printable.Assignments(s.Params) {
		add(true, "--param", param)
	}
	for _, start := range printable.Assignments(s.Starts) {
		add(true, "--start", start)
	}
	list := func(ids []model.ID) string {
		return strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ",")
	}
	add(s.Network != "", "--network", s.Network)
	add(s.Lossy, "--lossy")
	add(len(s.Wipe) > 0, "--wipe", list(s.Wipe))
	add(len(s.Restart) > 0, "--restart", list(s.Restart))
	add(len(s.Crash) > 0, "--crash", list(s.Crash))
	for _, b := range model.AllBudgets() {
		n, limited := s.Budgets[b.String()]
		add(limited, "--max-"+b.String(), strconv.Itoa(n))
	}
	add(s.TimersLast, "--timers-last")
	add(s.SlowRestarts, "--slow-restarts")
	if s.MaxBehind != nil {
		add(true, "--max-behind", strconv.Itoa(*s.MaxBehind))
	}
	add(s.From != "", "--from", s.From)
	return flags
}

func unknownBudget(name string) error {
	var known []string
	for _, b := range model.AllBudgets() {
		known = append(known, b.String())
	}
	return fmt.Errorf("there is no budget %q: it is one of %s", name, strings.Join(known, ", "))
}

// Allowed describes the faults that the setting allows, how often, and for which agents unless that
// is all. Reports without a violation show it.
func (s Setting) Allowed() string {
	sys := model.System{Lossy: s.Lossy, Wipe: s.Wipe, Restart: s.Restart, Crash: s.Crash, Upgrade: s.Upgrade, Budgets: map[model.Budget]int{}}
	for _, b := range model.AllBudgets() {
		if n, limited := s.Budgets[b.String()]; limited {
			sys.Budgets[b] = n
		}
	}
	var faults []string
	for _, f := range model.Faults() {
		whose := ""
		if f.Agents != nil {
			whose = printable.OnlyOf(f.Agents(&sys), s.Agents)
		}
		switch n, limited := sys.Budgets[f.Budget]; {
		case !f.Allowed(&sys):
		case !limited:
			faults = append(faults, "any number of "+f.Budget.String()+whose)
		case n == 1:
			faults = append(faults, "1 "+f.Noun+whose)
		default:
			faults = append(faults, fmt.Sprintf("%d %s%s", n, f.Budget, whose))
		}
	}
	if len(faults) == 0 {
		return "no faults were allowed: try --faults"
	}
	return "faults allowed: " + strings.ReplaceAll(strings.Join(faults, ", "), "-", " ")
}

// CommandLine returns a command as one line that a shell splits into these arguments
// again. It quotes only arguments that need it in sh, bash, zsh or PowerShell. PowerShell
// cannot read the result if an argument has an apostrophe, or a character that cannot be printed.
func CommandLine(args ...string) string {
	quoted := make([]string, len(args))
	for i, arg := range args {
		quoted[i] = quote(arg)
	}
	return strings.Join(quoted, " ")
}

// misread matches the words of plain characters that a shell would change. zsh expands =name. PowerShell
// expands @name, splits -a.b at the dot, and reads a comma as an operator.
var misread = regexp.MustCompile(`^[=@,]|^-[^-].*[.,:]|^--,|,([-,@]|$)`)

func quote(arg string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=:,./@%"
	if arg != "" && strings.Trim(arg, plain) == "" && !misread.MatchString(arg) {
		return arg
	}
	isHidden := func(r rune) bool { return !unicode.IsPrint(r) }
	// Beside right-to-left text, a space can get an invisible mark when it is printed, which would be pasted with the command.
	getsMarks := strings.Contains(printable.Line(arg), printable.Mark)
	if !strings.ContainsFunc(arg, isHidden) && !getsMarks {
		return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
	}
	// $'...' keeps what cannot be printed, such as a newline. bash, zsh, ksh and POSIX 2024 have it.
	var b strings.Builder
	for rest := arg; rest != ""; {
		r, size := utf8.DecodeRuneInString(rest)
		char := rest[:size]
		rest = rest[size:]
		isPlain := printable.Line(char) == char && !isHidden(r) && char != "'" && char != `\`
		isMarked := getsMarks && char == " "
		if isPlain && !isMarked {
			b.WriteString(char)
			continue
		}
		for _, c := range []byte(char) {
			fmt.Fprintf(&b, `\%03o`, c)
		}
	}
	return "$'" + b.String() + "'"
}
