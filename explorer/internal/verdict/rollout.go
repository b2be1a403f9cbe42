package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// This file has what a verdict without a violation says about a rolling upgrade.

// checkRollout adds the caveats, assumptions and notes of a rolling upgrade.
func (j *judge) checkRollout() {
	first := slices.IndexFunc(j.sys.Agents, func(n model.Node) bool { return n.Versions() != nil })
	if first < 0 {
		return
	}
	j.checkUpgrades()
	j.checkHeartbeats()
	byText := func(a, b version.Remark) int { return cmp.Compare(a.Text, b.Text) }
	for _, remark := range slices.SortedFunc(maps.Keys(j.Evidence.Rollout.Remarks), byText) {
		if remark.Subject != "" {
			j.addAbout(Caveat{Kind: OtherVersion, Subject: remark.Subject}, "%s", remark.Text)
		} else {
			j.Assumptions = append(j.Assumptions, remark.Text)
		}
	}
	j.noteOlderProperties(j.sys.Agents[first].Versions().(version.Agent).DroppedProperties())
	if j.found.IsComplete || j.IsByProof { // only then does "never" follow from the evidence
		j.noteRollbacks()
		j.noteOlderDeeds()
	}
}

// preventedCure says what to do if the assumptions prevent every fault of some kinds.
func preventedCure(prevented []model.Fault) string {
	if slices.ContainsFunc(prevented, func(f model.Fault) bool { return f.Budget == model.Upgrades }) {
		return "check whether a migration breaks them"
	}
	return "weaken them, so that they allow this fault"
}

// SomeUpgrades is the Subject of the caveat that says that an upgrade or a rollback was prevented.
const SomeUpgrades = "some upgrades or rollbacks"

// checkUpgrades adds a caveat if the assumptions have excluded an upgrade. They are evaluated after
// its migration, so they can exclude it just because that is wrong.
func (j *judge) checkUpgrades() {
	const switches = property.FaultSet(1<<model.Upgrades | 1<<model.Rollbacks)
	isProvedWithout := j.IsByProof && slices.Contains(j.proof.Unchecked, model.Upgrades)
	if j.Evidence.Excluded&j.Evidence.Permitted&switches != 0 && !isProvedWithout {
		about := Caveat{Kind: PreventedFault, Subject: SomeUpgrades}
		j.addAbout(about, "the assumptions prevent some upgrades or rollbacks, and so can hide a migration that breaks them: "+
			"remove them, unless your rollout waits for them")
	}
}

// checkHeartbeats adds a caveat if only one version has the method Disconnected. The nodes of the
// other send no heartbeats, so their peers notice only their restarts.
func (j *judge) checkHeartbeats() {
	var nodes []model.ID
	var olderListens, newerListens bool
	for _, id := range j.sys.Population() {
		if a, hasVersions := j.sys.Node(id).Versions().(version.Agent); hasVersions {
			olderListens, newerListens = olderListens || a.Listens(true), newerListens || a.Listens(false)
			if !a.IsStandIn() {
				nodes = append(nodes, id)
			}
		}
	}
	needsHeartbeats := func(f model.Fault) bool {
		hitsNode := f.Budget != model.Crashes || slices.ContainsFunc(j.sys.Crash, func(id model.ID) bool { return slices.Contains(nodes, id) })
		return f.Allowed(j.sys) && hitsNode && slices.Contains([]model.Budget{model.Crashes, model.Drops, model.Disconnects, model.Partitions}, f.Budget)
	}
	canMix := j.sys.Network == model.TCP && olderListens != newerListens && len(nodes) > 1
	if canMix && slices.ContainsFunc(model.Faults(), needsHeartbeats) {
		j.addAbout(Caveat{Kind: OtherVersion, Subject: "heartbeats"}, "a node of the version without Disconnected sends no heartbeats, so its peers are not told "+
			"of its crash, or of a loss or a cut, although the search tells them: roll out a version with an empty method in between")
	}
}

func (j *judge) noteOlderProperties(names []string) {
	for _, name := range names {
		if !slices.ContainsFunc(j.sys.Properties, func(p model.Property) bool { return p.Name == name }) {
			j.Notes = append(j.Notes, fmt.Sprintf("only the older system has the property %q, so it was not checked: "+
				"add it to the newer system if it must hold during the upgrade", name))
		}
	}
}

func (j *judge) noteRollbacks() {
	limit, isLimited := j.sys.Budgets[model.Rollbacks]
	areAllowed := !isLimited || limit > 0
	r := j.Evidence.Rollout
	if areAllowed && len(r.Upgraded) > 0 && !r.HasRollback {
		j.Notes = append(j.Notes, "no agent is rolled back, because the older version refuses the data of each upgraded agent")
	}
}

// noteOlderDeeds names what an agent does only before its upgrade. A property of the kind Sometimes
// does not show such a loss, because old agents satisfy it.
func (j *judge) noteOlderDeeds() {
	// An over-approximation shows what the newer version cannot do, but not what the older one does.
	// A proof of the system itself is among the direct findings.
	r := j.Evidence.Rollout
	doers := map[string][]model.ID{}
	for deed := range j.found.Evidence.Rollout.Older { //tidy:unordered the lists are sorted below
		if !r.Upgraded[deed.Agent] || r.Newer[deed] {
			continue
		}
		what := "the message " + deed.Kind
		if deed.Action != "" {
			what = fmt.Sprintf("the action %q", deed.Action)
		}
		doers[what] = append(doers[what], deed.Agent)
	}
	var clauses []string
	for _, what := range slices.Sorted(maps.Keys(doers)) {
		var names []string
		for _, id := range slices.Sorted(slices.Values(doers[what])) {
			names = append(names, j.sys.NameOf(id))
		}
		clauses = append(clauses, what+" of "+printable.Enumerate(names, "and"))
	}
	if clauses != nil {
		j.Notes = append(j.Notes, "possible only in the older version: "+strings.Join(clauses, "; "))
	}
}
