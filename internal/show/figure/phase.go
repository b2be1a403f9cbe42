package figure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// maxPhases leaves room for the boxes "crashed" and "down" among twelve.
const maxPhases = 10

// likeness says how much a value looks like a phase.
type likeness int

const (
	data     likeness = iota // a number or a collection, of which a larger system has more
	presence                 // whether such a value is zero
	flag
	label // or a word in a string. A label often abbreviates a field
	name  // of a constant, or of the type in an interface
	named // any value of a field such as State
	method
)

var (
	digits     = regexp.MustCompile(`\d+`)
	typeName   = regexp.MustCompile(`^[\pL_][\pL\d_. ]*`)
	words      = regexp.MustCompile(`^[\pL_. -]*\pL[\pL_. -]*$`)
	quotedWord = regexp.MustCompile(`^"\pL[\pL_ -]+"$`) // a single letter is more likely a value that the system stores
	phaseName  = regexp.MustCompile(`(?i)(phase|role|state|status|stage|step|mode)$`)
)

// source is where phases come from.
type source struct {
	text       string
	isPresence bool
}

// candidate is the phase of a state by one source.
type candidate struct {
	source   source
	phase    string
	likeness likeness
}

// candidates returns the phase of a state by each possible source.
func candidates(node model.Node, state any) (list []candidate) {
	defer func() { _ = recover() }() // Present and Phase are user code
	if p, ok := state.(interface{ Phase() string }); ok {
		return []candidate{{source{text: "from the method Phase"}, p.Phase(), method}}
	}
	if text := walk.LabelOf(node, state); text != "" {
		c := candidate{source{text: "from the method Label, without numbers"}, digits.ReplaceAllString(text, ""), data}
		if words.MatchString(c.phase) {
			c.likeness = label
		}
		list = append(list, c)
	}
	for _, f := range canonical.Brief(node.Present(state)) {
		list = append(list, candidatesOf(f)...)
	}
	return list
}

// candidatesOf returns the phase by the value of a field, and by whether the value is zero.
func candidatesOf(f canonical.Field) []candidate {
	from := source{text: "guessed from the field " + f.Name}
	if f.Name == "" {
		from.text = "guessed from the whole state"
	}
	subject := cmp.Or(f.Name, "state")
	value := candidate{from, subject + " = " + f.Text, data}
	switch prefix := typeName.FindString(f.Text); {
	case f.Text == "true":
		return []candidate{{from, subject, flag}}
	case f.Text == "false":
		return []candidate{{from, "not " + subject, flag}}
	case f.Text == "nil", f.Text == `""`:
		value.likeness = name
	case prefix != "":
		value = candidate{from, prefix, name}
	case quotedWord.MatchString(f.Text):
		value = candidate{from, strings.Trim(f.Text, `"`), label}
	}
	if phaseName.MatchString(f.Name) {
		value.likeness = named
	}
	zero, isKnown := zeros[strings.TrimLeft(f.Text+" ", "-0123456789.")[0]]
	if !isKnown {
		return []candidate{value}
	}
	relation := " ≠ "
	if f.Text == zero {
		relation = " = "
	}
	return []candidate{value, {source{from.text, true}, subject + relation + zero, presence}}
}

// zeros contains the texts of zero values, by the first character of a value after its digits.
var zeros = map[byte]string{' ': "0", '"': `""`, '[': "[]", '{': "{}"}

// phases contains the phase of each state of a role, by one source.
type phases struct {
	source   source
	likeness likeness // the least of its values
	position int      // among the candidates of a state
	names    []string
	numbers  map[int][]int32   // by agent and state: the index in names, plus 1; 0 if the state lacks the source
	outages  map[[2]int]string // by agent and state
}

func (p *phases) of(agent, state int) string {
	if why := p.outages[[2]int{agent, state}]; why != "" {
		return why
	}
	if state >= len(p.numbers[agent]) || p.numbers[agent][state] == 0 {
		return "running"
	}
	return p.names[p.numbers[agent][state]-1]
}

func (p *phases) hasTooMany() bool { return len(p.names) > maxPhases && p.likeness != method }

// add records the phase of a state. The states of an agent must come in order.
func (p *phases) add(agent, state int, c candidate) {
	if p.hasTooMany() || state < len(p.numbers[agent]) { // two fields can have one name
		return
	}
	p.likeness = min(p.likeness, c.likeness)
	if !slices.Contains(p.names, c.phase) {
		p.names = append(p.names, c.phase)
	}
	skipped := make([]int32, state-len(p.numbers[agent]))
	p.numbers[agent] = append(append(p.numbers[agent], skipped...), int32(slices.Index(p.names, c.phase)+1))
}

// phasesOf returns the phases of some agents by the source that looks most like a phase. Among equals, it prefers one
// whose values come back, as those of a counter do not, and then the first field.
func phasesOf(sys *model.System, members []int, agents []Agent) *phases {
	var all []*phases
	sources, outages := map[source]*phases{}, map[[2]int]string{}
	for _, a := range members {
		for _, state := range agents[a].reached() {
			l := agents[a].Local(state)
			if why := walk.Outage(l); why != "" {
				outages[[2]int{a, state}] = why
				continue
			}
			for i, c := range candidates(sys.Agents[a], l.State) {
				if sources[c.source] == nil {
					sources[c.source] = &phases{source: c.source, likeness: c.likeness, position: i, numbers: map[int][]int32{}, outages: outages}
					all = append(all, sources[c.source])
				}
				sources[c.source].add(a, state, c)
			}
		}
	}
	var few []*phases
	returns := map[*phases]int{}
	for _, p := range all {
		isFew := len(p.names) > 1 && !p.hasTooMany()
		if !isFew && p.likeness != method {
			continue
		}
		few = append(few, p)
		if p.comesBack(members, agents) {
			returns[p] = 1
		}
	}
	if len(few) == 0 {
		return &phases{source: source{text: "not found: no field has few values"}, outages: outages}
	}
	return slices.MaxFunc(few, func(p, q *phases) int {
		return cmp.Or(cmp.Compare(p.likeness, q.likeness), cmp.Compare(returns[p], returns[q]), cmp.Compare(q.position, p.position))
	})
}

// comesBack reports whether moves other than faults lead from one phase to another, and back.
func (p *phases) comesBack(members []int, agents []Agent) bool {
	leads := map[[2]string]bool{}
	for _, a := range members {
		for t := range agents[a].Transitions {
			from, to := p.of(a, t.From), p.of(a, t.To)
			if from == to || t.IsFault {
				continue
			}
			if leads[[2]string{to, from}] {
				return true
			}
			leads[[2]string{from, to}] = true
		}
	}
	return false
}

// reached returns the states of an agent that the search has reached, in order.
func (a Agent) reached() []int {
	states := slices.Clone(a.Starts)
	for t := range a.Transitions {
		states = append(states, t.From, t.To)
	}
	slices.Sort(states)
	return slices.Compact(states)
}
