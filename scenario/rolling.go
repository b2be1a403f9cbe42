package scenario

import (
	"github.com/caulk-go/caulk/internal/agent/rolling"
	"github.com/caulk-go/caulk/model"
)

// Rolling returns the system of a rolling upgrade from older to newer, whose Go types can differ.
// It is an ordinary system, with the properties, the observer and the faults of newer. Errors have
// one line.
//
// Each agent begins in its older version, and can be upgraded at any point, or never. It then
// restarts with its disk, which is migrated as on a node: see [model.Upgrader]. An agent without a
// disk begins again with Fresh. Upgrades depend on neither System.Restart nor its budget. An
// upgraded agent can be rolled back wherever a node of the older version would accept its disk.
// The budget [model.Rollbacks] of the result is the number of agents that can be upgraded.
//
// Messages are converted by the names of their fields, as between nodes with a
// runner.Config.Version. A receiver skips a field with the tag `caulk:"optional"` if its version
// lacks that field. If a node cannot take the message of another, or would refuse its data in an
// upgrade, the property "no panic" is violated, and the reason names the field or the kind. If only
// the name or the package of a type causes that refusal, the verdict assumes that the real builds
// keep both.
//
// Properties, the observer and fairness classes see old states and messages in the newer types, but
// never through a migration: each field has the value of the older field with its name. If they get
// a value that does not supply every field in this way, the search ends with an error that names
// the fields. [Rollout].Views and Added supply them. An upgrade that changes nothing that they see
// violates no [model.EveryStep].
func Rolling(older, newer model.System, r Rollout) (model.System, error) {
	o := rolling.Options{Outside: r.Outside, Added: r.Added, Action: r.Action}
	for _, v := range r.Views {
		o.Views = append(o.Views, rolling.View(v))
	}
	return rolling.System(older, newer, o)
}

// Rollout contains the options of [Rolling]. With the zero value, all agents are upgraded.
type Rollout struct {
	// Outside contains the roles of the stand-ins, as runner.Config.Outside does. They are never
	// upgraded, and behave as in the newer system from the start. The verdict says so. An old node gets
	// their messages in its own version. If it cannot take a message whose older form is unknown, or a
	// node could drop another's answer to a client, the verdict has the caveat explorer.CaveatOtherVersion.
	Outside []string

	// Added names the new fields of states and messages that are zero in the older version, each
	// after the name of its struct type: "Job.Priority".
	Added []string

	// Views supply the fields that have another name, type or meaning in the older version.
	Views []View

	// Action returns the name that an older action of an agent has in the newer version, or "" if
	// that version has removed it. Observers, fairness classes and AssumingStop get the newer name,
	// or "bill (removed)" for a removed action "bill". If Action is nil, each action keeps its name,
	// and a system is refused if one of these functions could get a name that the newer agent lacks.
	Action func(agent model.ID, older string) string
}

// View says what properties see in one field of an older state or message.
type View struct {
	// Field is a path through the structs of the newer type, such as "Log.Epoch". It is empty for
	// the whole value.
	Field string

	// Value is a pure function that returns the value of the field. It takes the older type of an
	// agent's states, or that of the messages, and is for all values of that type. It must not call
	// the migration, or a mistake in that changes nothing that a property sees.
	Value any
}
