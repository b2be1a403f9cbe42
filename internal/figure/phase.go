package figure

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
)

// maxPhases leaves room for the boxes "crashed" and "down" among twelve.
const maxPhases = 10

// These describe the sources of a phase that are not fields.
const (
	byMethod = "from the method Phase"
	byLabel  = "from the method Label, without numbers"
)

var (
	digits    = regexp.MustCompile(`\d+`)
	typeName  = regexp.MustCompile(`^[\pL_][\pL\d_. ]*`)
	isData    = regexp.MustCompile(`[^\pL_. -]|^[^\pL]*$`) // and not a name
	phaseName = regexp.MustCompile(`(?i)(phase|role|state|status|stage|step|mode)$`)
)

// candidates returns the phase of a state by each possible source.
func candidates(node model.Node, state any) (phases map[string]string) {
	phases = map[string]string{}
	defer func() { _ = recover() }() // Present and Phase are user code
	if label := labelOf(node, state); label != "" {
		phases[byLabel] = digits.ReplaceAllString(label, "")
	}
	for _, f := range canonical.Brief(node.Present(state)) {
		text := f.Text
		if name := typeName.FindString(text); name != "" {
			text = name // of a constant, or of the type in an interface
		}
		if !isName(text) {
			text = strings.TrimSpace(f.Name + " " + text)
		}
		source := "guessed from the field " + f.Name
		if f.Name == "" {
			source = "from the whole state"
		}
		phases[source] = text
	}
	if p, ok := state.(interface{ Phase() string }); ok {
		phases[byMethod] = p.Phase()
	}
	return phases
}

func isName(text string) bool {
	return text != "" && typeName.FindString(text) == text && text != "true" && text != "false"
}

// sources contains the values of each source of a role's phases. It stops collecting at one more than maxPhases.
type sources map[string]map[string]bool

func (s sources) add(phases map[string]string) {
	for source, phase := range phases { //tidy:unordered it fills sets
		if s[source] == nil {
			s[source] = map[string]bool{}
		}
		if len(s[source]) <= maxPhases {
			s[source][phase] = true
		}
	}
}

// best returns the source that looks most like a phase, or "" if none has few values.
func (s sources) best() (best string) {
	if s[byMethod] != nil {
		return byMethod
	}
	most := 0
	for _, source := range slices.Sorted(maps.Keys(s)) {
		values := slices.Sorted(maps.Keys(s[source]))
		if len(values) < 2 || len(values) > maxPhases {
			continue
		}
		score := 1
		switch {
		case slices.ContainsFunc(values, isData.MatchString):
		case strings.HasSuffix(values[1], " true"):
			score = 2
		case source == byLabel: // it often abbreviates a field
			score = 3
		default:
			score = 4
		}
		if phaseName.MatchString(source) {
			score += 2
		}
		if score > most {
			best = source
			most = score
		}
	}
	return best
}
