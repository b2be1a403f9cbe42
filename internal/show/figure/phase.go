package figure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// maxPhases leaves room for the boxes "crashed" and "down" among twelve.
const maxPhases = 10

// likeness says how much a value looks like a phase.
type likeness int

const (
	data     likeness = iota // a number, a string or a collection, of which a larger system has more
	presence                 // whether such a value is zero
	flag
	label // it often abbreviates a field
	name  // of a constant, or of the type in an interface
	named // any value of a field such as State
	method
)

// isNamedLikePhase reports whether the name of a field says that it is a phase, whatever its type.
func isNamedLikePhase(field string) bool {
	return slices.ContainsFunc([]string{"phase", "role", "state", "status", "stage", "step", "mode"}, func(word string) bool {
		return strings.HasSuffix(strings.ToLower(field), word)
	})
}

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
func candidates(l story.Local) (list []candidate) {
	if l.Phase != "" {
		return []candidate{{source{text: "from the method Phase"}, l.Phase, method}}
	}
	if l.Label != "" {
		list = append(list, candidateOfLabel(l.Label))
	}
	for _, f := range l.Fields {
		list = append(list, candidatesOf(f)...)
	}
	return list
}

// candidateOfLabel returns the phase by a label such as "L2". It looks like a phase if only words are left without its numbers.
func candidateOfLabel(text string) candidate {
	phase := strings.Join(strings.FieldsFunc(text, unicode.IsDigit), "")
	c := candidate{source{text: "from the method Label, without numbers"}, phase, data}
	isSymbol := func(r rune) bool { return !unicode.IsLetter(r) && !strings.ContainsRune("_. -", r) }
	if strings.ContainsFunc(phase, unicode.IsLetter) && !strings.ContainsFunc(phase, isSymbol) {
		c.likeness = label
	}
	return c
}

// candidatesOf returns the phase by the value of a field and, if its type has many values, by whether the value is zero.
func candidatesOf(f story.Field) []candidate {
	from := source{text: "guessed from the field " + f.Name}
	if f.Name == "" {
		from.text = "guessed from the whole state"
	}
	subject := cmp.Or(f.Name, "state")
	value := candidate{from, subject + " = " + f.Text, data}
	isNamed := isNamedLikePhase(f.Name)
	switch {
	case f.Kind == canonical.Bool && f.Zero:
		return []candidate{{from, "not " + subject, flag}}
	case f.Kind == canonical.Bool:
		return []candidate{{from, subject, flag}}
	case f.Kind == canonical.Constant && f.Zero && f.Text == model.Countdown(0).String():
		value = candidate{from, f.Text, presence} // a countdown has names, but is only set or not
	case f.Kind == canonical.Constant, f.Kind == canonical.String && isNamed:
		value = candidate{from, cmp.Or(unquoted(f.Text), value.phase), name}
	case f.Kind == canonical.Interface && f.Zero:
		value.likeness = name
	case f.Kind == canonical.Interface:
		value = candidate{from, cmp.Or(f.Type, f.Text), name}
	}
	isData := value.likeness == data
	if isNamed {
		value.likeness = named
	}
	if !isData {
		return []candidate{value}
	}
	return []candidate{value, {source{from.text, true}, subject + presenceOf(f), presence}}
}

func unquoted(text string) string {
	if content, err := strconv.Unquote(text); err == nil {
		return content
	}
	return text
}

// presenceOf says whether a field is zero.
func presenceOf(f story.Field) string {
	zero, other := " is not set", " is set"
	switch f.Kind {
	case canonical.Number:
		zero, other = " = 0", " ≠ 0"
	case canonical.String, canonical.Collection:
		zero, other = " is empty", " is not empty"
	}
	if f.Zero {
		return zero
	}
	return other
}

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
func phasesOf(members []int, agents []Agent) *phases {
	var all []*phases
	sources, outages := map[source]*phases{}, map[[2]int]string{}
	for _, a := range members {
		for _, state := range agents[a].reached() {
			l := agents[a].Local(state)
			if l.Outage != "" {
				outages[[2]int{a, state}] = l.Outage
				continue
			}
			for i, c := range candidates(l) {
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
	var states []int
	for _, start := range a.Starts {
		states = append(states, start.To)
	}
	for t := range a.Transitions {
		states = append(states, t.From, t.To)
	}
	slices.Sort(states)
	return slices.Compact(states)
}
