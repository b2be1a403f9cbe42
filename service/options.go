package service

import (
	"context"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/trace"
)

// runAs is run with all options, for a test with a name on the command line. The states of a service refer to
// the memory of this process, so they can be neither saved nor shared.
func runAs(ctx context.Context, name string, test search.Test, o explorer.Options) (*search.Result, error) {
	var notes []string
	if o.Resume != "" {
		notes = append(notes, "a checkpoint cannot restore the states of a service: the search started again")
	}
	self := 0
	if o.Group != nil {
		_, self = o.Group.Members()
		notes = append(notes, "processes cannot share the states of a service: this one searched alone")
	}
	if self == 0 {
		if err := useCheckpoints(name, test, o); err != nil {
			return nil, err
		}
	}
	o.Checkpoint = ""
	o.Resume = ""
	o.Group = nil
	if o.Graph != explorer.NoGraph { // an arrow must be one move, of the job that the path names
		test.Off |= search.LocalMoves | search.EagerCalls | search.Symmetry
	}
	result, err := run(ctx, test, o)
	if err != nil {
		return nil, err
	}
	if c := result.Report.Coverage; c != nil {
		c.NeverTaken = []string{} // the only action of the agent is a placeholder
	}
	if r := result.Report; r.Diagram != nil && r.Violation != nil {
		markPath(r.Diagram, r.Violation.Path)
	}
	addSetting(result.Report, name, test)
	result.Report.Notes = append(result.Report.Notes, notes...)
	return result, nil
}

// addSetting adds to a report what every report has, and a service lacks: it counts as one agent without labels.
func addSetting(r *explorer.Report, name string, test search.Test) {
	r.Setting = trace.SettingOf(standIn(name, test))
	r.Budgets = map[string]int{model.Restarts.String(): test.Faults.Crashes}
	if test.Faults.Timeouts > 0 {
		r.Budgets[model.Timeouts.String()] = test.Faults.Timeouts
	}
	if r.LabelNodes == nil {
		r.LabelNodes, r.LabelEdges, r.LabelWipeEdges = new(1), new(0), new(0)
	}
	r.Unhandled = &[]explorer.Unhandled{}
	//lint:ignore SA1019 programs still read them
	r.Awry, r.Reduce = r.Unhandled, []string{}
}

// markPath marks the path of a violation in a diagram. The search has marked the path as it found it, before it
// was executed directly and simplified.
func markPath(d *explorer.Diagram, path []trace.Step) {
	if slices.EqualFunc(d.Path, path, func(m explorer.PathMove, s trace.Step) bool { return m.Label == s.Label }) {
		return
	}
	for _, step := range path {
		if !slices.ContainsFunc(d.Nodes, func(n explorer.Node) bool { return n.Name == step.State }) {
			d.Note = strings.TrimSpace(d.Note + " The report shows a variant of the marked path.")
			return
		}
	}
	for i := range d.Nodes {
		d.Nodes[i].OnPath = false
	}
	for i := range d.Edges {
		d.Edges[i].OnPath = false
	}
	d.MarkPath(d.Nodes[d.Starts[0]].Name, path)
}

// useCheckpoints checks the file of Options.Resume, and writes that of Options.Checkpoint, which belongs to the standIn.
func useCheckpoints(name string, test search.Test, o explorer.Options) error {
	if o.Resume != "" {
		if _, err := explorer.ReadCheckpoint(o.Resume); err != nil {
			return err
		}
	}
	if o.Checkpoint == "" {
		return nil
	}
	_, err := explorer.Explore(context.Background(), *standIn(name, test), explorer.Options{
		Search: o.Search, Properties: o.Properties, KeepGoing: o.KeepGoing, Checkpoint: o.Checkpoint, MaxStates: 1,
	})
	return err
}

// standIn returns a system with the setting of a test, and the names of its properties. Those of Test.Properties are the last.
func standIn(name string, test search.Test) *model.System {
	sys := &model.System{Name: name, Params: paramsOf(test.Faults), Agents: []model.Node{model.Of(endless{})}}
	for _, name := range test.PropertyNames() {
		sys.Properties = append(sys.Properties, model.Always(name, func(model.View) error { return nil }))
	}
	return sys
}

// endless is an agent whose search only a limit ends, which then writes a checkpoint.
type endless struct{}

func (endless) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[int]) {
	return 0, []model.Message[int]{{To: self}}
}

func (endless) Receive(n int, m model.Message[int]) (int, []model.Message[int]) {
	return n + 1, []model.Message[int]{{To: m.To}}
}
