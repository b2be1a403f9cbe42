package explorer_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
)

func TestMergeComparesSubjects(t *testing.T) {
	type list = []explorer.Caveat
	timer := func(subject, text string) explorer.Caveat {
		return explorer.Caveat{Kind: explorer.CaveatIdleTimer, Timer: "retry", Subject: subject, Text: text}
	}
	idle := func(owners string) string { return `no run lets the timer "retry" of ` + owners + " expire: wait" }
	of := func(kind explorer.CaveatKind, subject, text string) list {
		return list{{Kind: kind, Subject: subject, Text: text}}
	}
	const (
		version, fault = explorer.CaveatOtherVersion, explorer.CaveatPreventedFault
		ignored        = "old agents ignore the message Put of the stand-in client, because they cannot take it"
		dropped        = "a node of the older version drops the answer Got if the stand-in client waits there and"
		upgrades       = "the assumptions prevent some upgrades or rollbacks, and so can hide a migration: remove them"
	)
	for name, test := range map[string]struct {
		first, second list
		want          []string
	}{
		"reworded":     {list{timer("agent 1", "so")}, list{timer("agent 1", "or so")}, []string{"so"}},
		"other owners": {list{timer("agent 1", "so")}, list{timer("agent 2", "so")}, nil},
		"a common owner": {
			list{timer("agent 1, agent 2", idle("agent 1 or agent 2"))}, list{timer("agent 2, agent 3", "so")},
			[]string{idle("agent 2")},
		},
		"a stored timer":    {list{timer("agent 2", "so")}, list{timer("", idle("agent 1, agent 2 or agent 3"))}, []string{"so"}},
		"with other owners": {list{timer("agent 1", "so")}, list{timer("", idle("agent 10"))}, nil},
		"timers of v0.1.5": {
			of(explorer.CaveatIdleTimer, "", `no run lets the timer "beat" of agent 1 or "retry" of agent 2 expire: wait`),
			list{timer("agent 2", "so")}, []string{idle("agent 2")},
		},
		"two messages":     {of(version, "Put from client", "so"), of(version, "Get from client", "so"), []string{"so", "so"}},
		"two stored ones":  {of(version, "", ignored), of(version, "", dropped), []string{ignored, dropped}},
		"a stored message": {of(version, "Put from client", "so"), of(version, "", ignored), []string{"so"}},
		"a stored answer":  {of(version, "Got to client at the older version", "so"), of(version, "", dropped), []string{"so"}},
		"a common fault": {
			of(fault, "", "the assumptions prevent every wipe and every crash: weaken them"), of(fault, "every crash", "so"),
			[]string{"the assumptions prevent every crash: weaken them"},
		},
		"a prevented upgrade": {nil, of(fault, "", upgrades), []string{upgrades}},
		"a known violation":   {nil, of(explorer.CaveatUnrepeated, "", "so"), []string{"so"}},
	} {
		var shards []*explorer.Report
		for i, caveats := range []list{test.first, test.second} {
			shard := explorer.Shard{Number: i + 1, Of: 2}
			stored := &explorer.Report{Verdict: explorer.Incomplete, Shard: shard, Seed: new(uint64), Walks: new(int64), Caveats: caveats}
			shards = append(shards, reread(t, stored))
		}
		r, err := explorer.Merge(shards)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, c := range r.Caveats {
			got = append(got, c.Text)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
