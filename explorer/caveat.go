package explorer

import (
	"fmt"
	"slices"
)

// Caveat is a reason to doubt a search that has found no violation. A mistake can cause it, but a correct system can give the
// same evidence, so it changes no verdict. A strict test fails on it; see scenario.Want.
type Caveat struct {
	Kind     CaveatKind `json:"kind"`
	Property string     `json:"property,omitempty"` // empty if it is about the whole system
	Text     string     `json:"text"`               // the cause and the cure, without a full stop; its wording can change
}

// CaveatKind is the stable name of a cause of caveats. Later versions can add kinds.
type CaveatKind string

// The kinds of caveats. docs/verdicts.md says what to do about each.
const (
	CaveatNoChange       CaveatKind = "no-change"       // no move has changed what an EachChange or a Refines looks at
	CaveatAbsentRole     CaveatKind = "absent-role"     // a property looks for agents of a type that this setting lacks
	CaveatSkippedAgent   CaveatKind = "skipped-agent"   // a property skips an agent whose type embeds the type that it looks for
	CaveatPreventedFault CaveatKind = "prevented-fault" // the assumptions prevent one of several allowed kinds of faults
	CaveatIdleMessages   CaveatKind = "idle-messages"   // no message of a sample has changed anything
	CaveatIdleTimer      CaveatKind = "idle-timer"      // a timer is set and may expire, but never does
	CaveatUnmetStop      CaveatKind = "unmet-stop"      // from some reachable state, no fair run meets an AssumingStop
	CaveatStall          CaveatKind = "stall"           // an effort suspects a stall; see Stall
	CaveatPlainGo        CaveatKind = "plain-go"        // runs as plain Go differ from those of the search, whose handlers get copies
)

// addCaveat adds a caveat, unless the report has it. The name of the property can be empty.
func (r *Report) addCaveat(kind CaveatKind, property, format string, args ...any) {
	c := Caveat{Kind: kind, Property: property, Text: fmt.Sprintf(format, args...)}
	if !slices.Contains(r.Caveats, c) {
		r.Caveats = append(r.Caveats, c)
	}
}
