// Package ledger models one ledger of a replicated log in the style of Apache BookKeeper, with ten mistakes that a parameter selects.
//
// The package is set aside to judge searches. Whoever tunes a search should not read it, nor its test.
//
// A store keeps the ledger's metadata under a version, and changes it by compare-and-swap. A writer sends each entry to an
// ensemble of three storage nodes (bookies), confirms it after two acknowledgements, and replaces a bookie that does not answer.
// Recovering clients fence the ledger, read its unconfirmed end, write that back, and close the ledger. A replicator moves
// finished fragments away from a suspected bookie. Bookies sync their journal in batches. Messages are reordered, lost and
// duplicated, clients crash, bookies restart, and one bookie can lose its disk.
//
// The model leaves out the contents of entries, striping (the write quorum is the whole ensemble), readers that follow an open
// ledger, garbage collection, the repair of a bookie that has lost its disk, failures of the store, and progress.
package ledger

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Mistakes contains the names of the mistakes. The name at index i belongs to mistake i+1.
var Mistakes = []string{
	"reads-follow-change",
	"complete-add-kept",
	"denials-carry-over",
	"cached-fence-acked",
	"read-counts-as-ack",
	"conflict-drops-changes",
	"next-version-is-own",
	"takeover-confirms-pending",
	"reads-do-not-fence",
	"unknown-is-denial",
}

// A mistake is a value of the parameter "mistake", in the order of Mistakes.
type mistake int

const (
	readsFollowChange mistake = iota + 1
	completeAddKept
	denialsCarryOver
	cachedFenceAcked
	readCountsAsAck
	conflictDropsChanges
	nextVersionIsOwn
	takeoverConfirmsPending
	readsDoNotFence
	unknownIsDenial
)

const (
	ensembleSize = 3
	ackQuorum    = 2

	// coverage is the number of bookies that overlaps every ack quorum.
	coverage = ensembleSize - ackQuorum + 1
)

// The bookies follow these agents, and the recovering clients follow the bookies.
const (
	storeID model.ID = iota + 1
	writerID
	replicatorID
	firstBookie
)

type message = model.Message[any]

func send(to model.ID, body any) []message {
	return model.Send(to, body)
}

// cluster is the configuration that all agents share.
type cluster struct {
	bookies []model.ID
	entries int
	mistake mistake
}

// spare returns a bookie outside the ensemble, if there is one.
func (c cluster) spare(ensemble []model.ID) (model.ID, bool) {
	for _, id := range c.bookies {
		if !slices.Contains(ensemble, id) {
			return id, true
		}
	}
	return 0, false
}

// Algorithm is the ledger with its faults. The parameter "mistake" is 0 for the correct design, and i+1 for Mistakes[i].
var Algorithm = model.Algorithm{
	Name:    "ledger",
	Summary: "a replicated ledger with ensemble changes, fencing and recovery",
	Source:  "Junqueira, Kelly and Reed, Durability with BookKeeper",
	Params: []model.Param{
		{Name: "bookies", Doc: "the number of storage nodes", Default: 4, Min: ensembleSize, Max: 5, IsSize: true},
		{Name: "entries", Doc: "how many entries the writer appends", Default: 3, Min: 1, Max: 9, IsSize: true},
		{Name: "recoverers", Doc: "how many clients can recover the ledger", Default: 2, Min: 1, Max: 2, IsSize: true},
		{Name: "timeouts", Doc: "how many timers can expire", Default: 4, Min: 1, Max: 9, IsSize: true},
		{Name: "mistake", Doc: "0 for the correct design, or the number of a mistake", Max: len(Mistakes)},
	},
	Make: system,
}

func system(config model.Config) model.System {
	c := cluster{entries: config.Params["entries"], mistake: mistake(config.Params["mistake"])}
	for i := range config.Params["bookies"] {
		c.bookies = append(c.bookies, firstBookie+model.ID(i))
	}
	agents := []model.Node{model.Of(store{c}), model.Of(writer{c}), model.Of(replicator{c})}
	for range c.bookies {
		agents = append(agents, model.Of(bookie{c}))
	}
	clients := []model.ID{writerID}
	for range config.Params["recoverers"] {
		agents = append(agents, model.Of(recoverer{c}))
		clients = append(clients, model.ID(len(agents)))
	}
	return model.System{
		Agents:  agents,
		Network: model.Bag,
		Lossy:   true,
		Crash:   clients,
		Restart: c.bookies,
		Wipe:    c.bookies,
		Budgets: map[model.Budget]int{
			model.Timeouts:   config.Params["timeouts"],
			model.Drops:      2,
			model.Duplicates: 1,
			model.Crashes:    1,
			model.Restarts:   2,
			model.Wipes:      1,
		},
		Properties: []model.Property{
			model.Always("no confirmed entry is cut off", noTruncation),
			model.Always("entries are on an ack quorum", replicated),
			model.Always("clients agree on the end", sameEnd),
			model.Sometimes("an entry is recovered", hasRecoveredEntry),
			model.Sometimes("an entry is confirmed in a second fragment", hasUsedSecondFragment),
		},
	}
}

func noTruncation(v model.View) error {
	meta := model.StateOf[metadata](v, storeID)
	confirmed := model.StateOf[writerState](v, writerID).Confirmed
	if meta.Status == closed && meta.Last < confirmed {
		return fmt.Errorf("the ledger ends at entry %d, but the writer has confirmed entry %d", meta.Last, confirmed)
	}
	return nil
}

// replicated checks the entries that are confirmed or part of the closed ledger. A lost disk excuses a missing copy.
func replicated(v model.View) error {
	meta := model.StateOf[metadata](v, storeID)
	last := max(meta.Last, model.StateOf[writerState](v, writerID).Confirmed)
	for id := 1; id <= last; id++ {
		copies := 0
		ensemble := meta.ensembleOf(id)
		for _, member := range ensemble {
			disk := model.StateOf[bookieState](v, member).Disk
			if disk.has(id) || disk.IsReplacement {
				copies++
			}
		}
		if copies < ackQuorum {
			return fmt.Errorf("entry %d is on %d of the bookies %v", id, copies, ensemble)
		}
	}
	return nil
}

func sameEnd(v model.View) error {
	meta := model.StateOf[metadata](v, storeID)
	check := func(id model.ID, known metadata) error {
		if known.Status == closed && (meta.Status != closed || known.Last != meta.Last) {
			return fmt.Errorf("client %d has seen the ledger end at entry %d, but the store has %+v", id, known.Last, meta)
		}
		return nil
	}
	for id, s := range model.StatesOf[recovererState](v) {
		if err := check(id, s.Meta); err != nil {
			return err
		}
	}
	return check(writerID, model.StateOf[writerState](v, writerID).Meta)
}

func hasRecoveredEntry(v model.View) bool {
	return model.StateOf[metadata](v, storeID).Last > model.StateOf[writerState](v, writerID).Confirmed
}

func hasUsedSecondFragment(v model.View) bool {
	s := model.StateOf[writerState](v, writerID)
	return len(s.Meta.Fragments) > 1 && s.Confirmed >= s.Meta.Fragments[1].First
}
