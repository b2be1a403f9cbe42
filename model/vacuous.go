package model

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/audit"
)

// This file contains the causes that package model passes to an audit.Auditor.

// missingType is the cause of a loop without iterations.
type missingType struct{ wanted reflect.Type }

// reportMissing records that no agent has states of a type.
func reportMissing(v View, wanted reflect.Type) {
	a := audit.Of(v)
	a.FoundNothing(missingType{wanted}, a.ReadsSoFar())
}

// Explain returns the cause as a clause. isLasting reports that it is the same in all states. A system can lack a role on
// purpose, but isMistake is true if the loop is plainly meant for one of its agents.
func (m missingType) Explain(v View) (text string, isLasting, isMistake bool) {
	agents := v.Population()
	meant := slices.IndexFunc(agents, func(id ID) bool { return isMeantFor(m.wanted, v.StateType(id)) })
	if meant >= 0 {
		agents = agents[meant : meant+1]
	}
	var seen []reflect.Type
	var others []string
	for _, id := range agents {
		if t := v.StateType(id); !slices.Contains(seen, t) {
			seen = append(seen, t)
			others = append(others, fmt.Sprintf("agent %d has %s", id, nameBeside(t, m.wanted)))
		}
	}
	return fmt.Sprintf("no agent has the type %s; %s", nameBeside(m.wanted, seen...), strings.Join(others, ", ")), true, meant >= 0
}

// IsMissingType tells this cause from the others. A search warns of it at once.
func (missingType) IsMissingType() {}

// isMeantFor reports whether a type differs from that of an agent's states only by a pointer, or is an interface of it.
func isMeantFor(wanted, actual reflect.Type) bool {
	if wanted.Kind() == reflect.Interface {
		return actual.Implements(wanted) || reflect.PointerTo(actual).Implements(wanted)
	}
	return wanted == reflect.PointerTo(actual) || reflect.PointerTo(wanted) == actual
}

// nameBeside returns the name of a type. It has the names of packages only if another type would look the same without them.
func nameBeside(t reflect.Type, others ...reflect.Type) string {
	short := func(t reflect.Type) string { return packageName.ReplaceAllString(typeName(t), "") }
	if slices.ContainsFunc(others, func(other reflect.Type) bool { return short(other) == short(t) }) {
		return typeName(t)
	}
	return short(t)
}

var packageName = regexp.MustCompile(`[^\s\[\](),*]+\.`)

// misreadAgent is the cause of a panic of StateOf.
type misreadAgent struct {
	agent  ID
	wanted reflect.Type
}

// Explain is as for missingType.
func (w misreadAgent) Explain(v View) (text string, isLasting, isMistake bool) {
	actual := v.StateType(w.agent)
	return fmt.Sprintf("it reads agent %d as %s, but that has %s", w.agent, nameBeside(w.wanted, actual), nameBeside(actual, w.wanted)), true, true
}

// loneAgent is the cause of a check of pairs that is never called.
type loneAgent struct{ wanted reflect.Type }

// Explain is as for missingType.
func (l loneAgent) Explain(View) (text string, isLasting, isMistake bool) {
	return fmt.Sprintf("it checks pairs, and only one agent has the type %s", nameBeside(l.wanted)), true, false
}

// unchangedAgents is the cause of a check of changes that is not called for a move.
type unchangedAgents struct{ *each }

// Explain is as for missingType.
func (u unchangedAgents) Explain(View) (text string, isLasting, isMistake bool) {
	return fmt.Sprintf("no move has changed an agent with the type %s", nameBeside(u.stateType)), false, false
}

// unchangedMapping is the cause of a refinement that compares a move with no step of its specification.
type unchangedMapping struct{}

// Explain is as for missingType.
func (unchangedMapping) Explain(View) (text string, isLasting, isMistake bool) {
	return "no move has changed the result of its mapping", false, false
}
