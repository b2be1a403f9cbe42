// Package reports tells the operator when a node leaves the system that was checked.
package reports

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Fault is a way to leave the checked system. It is the value of a label in the metrics.
type Fault string

// The faults that are no model.Budget. The others have the names of their budgets.
const (
	Drift       Fault = "drift"
	Proposals   Fault = "proposals"
	Conversions Fault = "conversions"
	Versions    Fault = "versions"
)

func faultOf(b model.Budget) Fault { return Fault(b.String()) }

// Faults returns the faults in the order of the status.
func Faults() (faults []Fault) {
	for _, b := range []model.Budget{model.Wipes, model.Restarts, model.Drops, model.Duplicates, model.Disconnects, model.Timeouts} {
		faults = append(faults, faultOf(b))
	}
	return append(faults, Drift, Proposals, Conversions, Versions)
}

// Reports contains a sentence for each kind of fault that has happened to the node, although its
// system does not allow it. It is safe for concurrent use.
type Reports struct {
	System  *model.System
	Self    model.ID
	Explore string                 // as in runner.Config
	Count   func(model.Budget) int // returns the known wipes or restarts of all agents
	Log     *nodelog.Log

	sentences sync.Map // from Fault to string
}

// List returns the sentences in the order of the faults.
func (r *Reports) List() (sentences []string) {
	for _, f := range Faults() {
		if sentence, ok := r.sentences.Load(f); ok {
			sentences = append(sentences, sentence.(string))
		}
	}
	return sentences
}

// Has reports whether a fault has a sentence.
func (r *Reports) Has(f Fault) bool {
	_, ok := r.sentences.Load(f)
	return ok
}

// Add reports the first fault of a kind. An empty sentence means that there is no fault.
func (r *Reports) Add(f Fault, sentence string) {
	if sentence == "" {
		return
	}
	_, isKnown := r.sentences.LoadOrStore(f, sentence)
	if !isKnown {
		r.Log.With("fault", string(f)).Warnf("%s", sentence)
	}
}

// Exceed is Add for a fault that flags allow.
func (r *Reports) Exceed(b model.Budget, what, flags string) {
	if r.Has(faultOf(b)) {
		return
	}
	search := flags
	switch {
	case r.Explore != "":
		search = strings.Join(withoutFlags(strings.Split(r.Explore, " "), strings.Fields(flags)), " ") + " " + flags
	case smaller.IsAsMade(r.System):
		search = "explore " + shell.Line(withoutFlags(searchFlags(r.System), strings.Fields(flags))...) + " " + flags
	}
	r.Add(faultOf(b), fmt.Sprintf("%s, which the checked system does not allow: check it with %s", what, search))
}

// withoutFlags returns the words of a command line without the flags that other words set, and
// without their values.
func withoutFlags(words, others []string) (rest []string) {
	for i := 0; i < len(words); i++ {
		name, _, isJoined := strings.Cut(words[i], "=")
		isReplaced := strings.HasPrefix(name, "--") && slices.Contains(others, name)
		switch {
		case !isReplaced:
			rest = append(rest, words[i])
		case !isJoined && name != "--lossy": // all other flags of faults have a value
			i++
		}
	}
	return rest
}

// searchFlags returns the flags of a system, with the bounds that keep its search finite.
func searchFlags(sys *model.System) []string {
	bounded, _ := sys.TestBounds()
	setting := trace.SettingOf(sys)
	setting.Params = bounded.Params
	flags := setting.Flags()
	if bounded.Agents == 0 {
		at := slices.Index(flags, "--agents")
		flags = slices.Delete(flags, at, at+2)
	}
	return flags
}

// allowedTo returns the flag for wipes or restarts, and the agents that may have them.
func allowedTo(sys *model.System, b model.Budget) (flag string, agents []model.ID) {
	if b == model.Wipes {
		return "wipe", sys.Wipe
	}
	return "restart", sys.Restart
}

// AddFault reports a wipe or a restart of this agent.
func (r *Reports) AddFault(b model.Budget, what string) {
	flag, allowed := allowedTo(r.System, b)
	agents := map[model.ID]bool{r.Self: true}
	for _, id := range allowed {
		agents[id] = true
	}
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(slices.Sorted(maps.Keys(agents))), "[]"), " ", ",")
	r.Exceed(b, fmt.Sprintf("agent %d %s", r.Self, what), fmt.Sprintf("--%s %s --max-%s %d", flag, list, b, max(1, r.Count(b))))
}

// CheckLimit reports whether the wipes or restarts of all agents are within the limit of the
// system.
func (r *Reports) CheckLimit(b model.Budget) (isAllowed bool) {
	limit, isLimited := r.System.Budgets[b]
	_, allowed := allowedTo(r.System, b)
	if !isLimited || !slices.Contains(allowed, r.Self) {
		return true
	}
	count := r.Count(b)
	if count > limit {
		r.AddFault(b, fmt.Sprintf("knows of %d %s, more than the limit of %d", count, b, limit))
	}
	return count <= limit
}

// CheckStart reports what the system does not allow of the first move of an incarnation.
func (r *Reports) CheckStart(move string) {
	sys := r.System
	check := func(b model.Budget, what string) {
		limit, isLimited := sys.Budgets[b]
		_, allowed := allowedTo(sys, b)
		isExcluded := isLimited && limit == 0
		if isExcluded || !slices.Contains(allowed, r.Self) {
			r.AddFault(b, what)
		}
		r.CheckLimit(b)
	}
	switch {
	case move == tracelog.Restart:
		check(model.Restarts, "has restarted")
	case move == tracelog.Wipe && sys.Node(r.Self).Persists():
		check(model.Wipes, "has lost its disk")
	case move == tracelog.Wipe:
		check(model.Wipes, "has no method Persist, and so has restarted without its state")
	}
}

// CheckLoss reports a loss of messages between agents, unless the system allows it. A disconnect
// would not cover it, because that loses all messages in both directions.
func (r *Reports) CheckLoss(what string) {
	if sys := r.System; !unchecked.AllowsLoss(sys) {
		r.Exceed(model.Drops, what, unchecked.LossFlags(sys))
	}
}

// LogDrop logs the first drop of messages from or to a peer for each reason. The caller counts
// them.
func (r *Reports) LogDrop(format string, peer model.ID) {
	r.Log.With("peer", peer).PrintOnce(nodelog.ThisNode, format, peer)
	r.CheckLoss("messages were lost")
}

// CheckDuplicate reports that a message can arrive twice, unless the system allows that.
func (r *Reports) CheckDuplicate(what string) {
	switch {
	case r.System.Network.Ordered():
		r.Exceed(model.Duplicates, what, "--network set")
	case r.System.Network == model.Bag && r.System.Budgets[model.Duplicates] == 0:
		r.Exceed(model.Duplicates, what, "--max-duplicates 1")
	}
}
