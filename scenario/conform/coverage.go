package conform

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// coverage is what nodes have done right so far.
type coverage struct {
	nodes, events int
	compared      []*transition   // without the beginnings
	messages      int             // that nodes have sent
	diverged      int             // sequences in which the node has taken another alternative
	unjudged      int             // sequences that have failed after a hidden choice could cross the boundary
	ofOthers      map[string]bool // the kinds of messages that other agents have received in walks
	isCut         bool            // a walk that did not go in circles has met the limit of its length
	isGrowing     bool            // the last walks still had new transitions
	isStopped     bool            // by the test's timeout, before the longer runs
	longer        int             // sequences of longer runs
	mistimed      int             // those of them that have ended at a stray timer, without a difference
	excused       int             // those with a difference that time can explain
	firstExcused  string          // its command
	isOutOfTime   bool            // the longer runs have used their part of the test's timeout

	declined int               // events
	reasons  map[string]string // the first for each kind of these
}

func (c *coverage) addDeclined(s step, reason string) {
	s.declines++
	c.declined++
	if c.reasons == nil {
		c.reasons = map[string]string{}
	}
	kind := kindOf(s.event)
	c.reasons[kind] = cmp.Or(c.reasons[kind], reason)
}

func (c *coverage) declinedLine() string {
	var kinds []string
	for _, kind := range slices.Sorted(maps.Keys(c.reasons)) {
		kinds = append(kinds, fmt.Sprintf("%s (%s)", kind, c.reasons[kind]))
	}
	return printable.Line("the adapter declined " + printable.Plural(int64(c.declined), "event") + ": " + strings.Join(kinds, ", "))
}

func (c *coverage) add(s step, matching []*result, sent int) {
	c.messages += sent
	for _, r := range matching {
		r.isCompared = true
	}
	isOwn := slices.ContainsFunc(s.results, func(r *result) bool { return r.isCompared })
	if s.isCompared || !isOwn {
		return
	}
	s.isCompared = true
	if s.Kind != model.Beginning {
		c.compared = append(c.compared, s.transition)
	}
}

// verdict returns the lines of a check without a difference, or an error if it has compared nothing.
func (c *checker) verdict() ([]string, error) {
	unset := c.fieldNames(func(f *field) bool { return !f.wasSet })
	added := c.fieldNames(func(f *field) bool { return f.isAddedTo })
	count := func(n int, noun string) string { return printable.Plural(int64(n), noun) }
	switch {
	case c.coverage.isStopped:
		return nil, fmt.Errorf("stopped before the test's timeout: no difference in %s so far; lower the effort, or allow more time with -timeout",
			count(len(c.coverage.compared), "local transition"))
	case added != nil:
		return nil, fmt.Errorf("the method Read only adds to %s, so an empty value is never compared: assign the whole field", added[0])
	case c.coverage.compared == nil && c.coverage.declined > 0:
		return nil, errors.New("nothing was compared, because " + c.coverage.declinedLine())
	case c.coverage.compared == nil:
		return nil, errors.New("nothing was compared, because no run has an event for these agents: give the system a start, an input or a timer")
	case c.coverage.messages == 0 && len(unset) == len(c.fields):
		return nil, errors.New("nothing was compared, because the agents send no message, and Read sets no field: let it set some")
	}
	lines := []string{fmt.Sprintf("no difference in %s of %s (%s in %s), which is no proof", count(len(c.coverage.compared), "local transition"),
		count(len(c.sys.Agents)-len(c.otherAgents()), "agent"), count(c.coverage.events, "event"), count(c.coverage.nodes, "sequence"))}
	add := func(title string, items []string) {
		if len(items) > 0 {
			lines = append(lines, printable.Line(title+": "+strings.Join(items, ", ")))
		}
	}
	tried := map[string]bool{}
	for _, t := range c.coverage.compared {
		tried[kindOf(t.event)] = true
	}
	add("tried", slices.Sorted(maps.Keys(tried)))
	add("never tried", c.untried(tried))
	add("never set by Read", unset)
	add("not always set by Read", c.fieldNames(func(f *field) bool { return f.wasSet && f.wasLeft }))
	add("agents not tested", c.otherAgents())
	add("only they received", slices.DeleteFunc(slices.Sorted(maps.Keys(c.coverage.ofOthers)), func(kind string) bool { return tried[kind] }))
	add("no adapter can check", c.limits())
	return append(lines, c.gapsOfRuns()...), nil
}

// gapsOfRuns returns the lines about what the runs have left out, and where they have ended.
func (c *checker) gapsOfRuns() []string {
	sequences := func(n int) string { return printable.Plural(int64(n), "sequence") }
	lines := []string{"time stood still between events, so a timer that the model lacks may never have fired"}
	if c.coverage.declined > 0 {
		lines = append(lines, c.coverage.declinedLine())
	}
	if c.coverage.mistimed > 0 {
		lines = append(lines, fmt.Sprintf("%d of %s in longer runs ended where a timer may have fired during another event",
			c.coverage.mistimed, sequences(c.coverage.longer)))
	}
	if c.coverage.excused > 0 {
		lines = append(lines, fmt.Sprintf("not judged: %d of %s in longer runs had a difference, but a timer may have fired during another event, "+
			"or the node needed more time; to see the first:", c.coverage.excused, sequences(c.coverage.longer)), c.coverage.firstExcused)
	}
	switch {
	case c.isLate.Load() || c.coverage.isOutOfTime:
		lines = append(lines, "the longer runs were stopped, to leave most of the timeout to later tests: allow more time with -timeout")
	case c.bubbles.isSpent || c.bubbles.hasDeadlocked:
		lines = append(lines, "the longer runs were stopped early, because a node left goroutines behind")
	}
	if c.coverage.diverged > 0 {
		lines = append(lines, sequences(c.coverage.diverged)+" ended early, where the node has, or may have, taken another right alternative than the run")
	}
	if c.coverage.unjudged > 0 {
		lines = append(lines, c.coverage.unjudgedLine())
	}
	if c.coverage.isCut {
		lines = append(lines, fmt.Sprintf("no run has more than %d moves: to reach what comes later, lower the model's counts", longestRun))
	}
	if c.coverage.isGrowing {
		lines = append(lines, "the last runs still had new transitions: for more, raise Options.Effort")
	}
	return lines
}

const tornKind = "a crash between writes"

func kindOf(e event) string {
	switch {
	case e.isTorn:
		return tornKind
	case e.Kind == model.Deliver:
		return model.MessageKind(e.Body)
	case e.Kind == model.Act:
		return strconv.Quote(e.Action)
	}
	return "a " + strings.ReplaceAll(e.Kind.String(), "-", " ")
}

// untried returns the kinds of events that the agents have, and that no node was given.
func (c *checker) untried(tried map[string]bool) (kinds []string) {
	add := func(exists bool, kind string) {
		if exists && !tried[kind] && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	of := func(k model.MoveKind) string { return kindOf(event{Move: model.Move{Kind: k}}) }
	for _, body := range c.sys.Bodies {
		kind := model.MessageKind(body)
		add(kind != "" && !c.coverage.ofOthers[kind], kind)
	}
	for _, id := range c.agents {
		agent := c.sys.Node(id)
		for _, a := range agent.Actions() {
			add(true, strconv.Quote(a.Name))
		}
		add(call.HasDisconnected(agent), of(model.Notice))
		add(true, of(model.Wipe))
		add(agent.Persists(), of(model.Restart))
		add(agent.Persists() && c.canInterrupt, tornKind)
		add(agent.Persists() && !c.canInterrupt, tornKind+" (the adapter is no Interrupter)")
		add(tried[tornKind], "an event after "+tornKind+" (unless it leaves one of the agent's Writes)")
	}
	if power := of(model.PowerFailure); !tried[power] {
		kinds = append(kinds, power+" (a missing sync shows only if the adapter's restart loses what is not synced)")
	}
	return kinds
}

// limits returns what the agents have, and no event stands for.
func (c *checker) limits() (texts []string) {
	add := func(text string, has func(model.Node) bool) {
		if slices.ContainsFunc(c.agents, func(id model.ID) bool { return has(c.sys.Node(id)) }) {
			texts = append(texts, text)
		}
	}
	add("an action where the agent disables it", func(n model.Node) bool { return len(n.Actions()) > 0 })
	add("a message that the agent does not accept", model.Node.CanRefuse)
	add("how long a timer runs", func(n model.Node) bool {
		return slices.ContainsFunc(n.Actions(), func(a model.NodeAction) bool { return a.Kind == model.Timer })
	})
	add("a power failure between writes", func(n model.Node) bool { return n.Buffers() && n.CanInterrupt() })
	return texts
}

func (c *checker) fieldNames(selects func(*field) bool) (names []string) {
	for _, f := range c.fields {
		if selects(f) {
			names = append(names, cmp.Or(f.name, "the whole state"))
		}
	}
	return names
}

func (c *checker) otherAgents() (names []string) {
	for _, id := range c.sys.Population() {
		if !slices.ContainsFunc(c.coverage.compared, func(t *transition) bool { return t.To == id }) {
			names = append(names, c.sys.NameOf(id))
		}
	}
	return names
}

func (c *coverage) unjudgedLine() string {
	sequences := printable.Plural(int64(c.unjudged), "sequence")
	return "not judged: " + sequences + " failed after a choice that can cross System.Boundary: let Read show that choice"
}
