package verdict

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

var checked = []model.Property{{Name: "safe", Kind: model.KindAlways}, {Name: "useful", Kind: model.KindSometimes}}

// sample returns the findings of a search that has tested the invariant, has reached the other property, and is not complete.
func sample() Findings {
	f := Findings{IsEffort: true, EndedBy: search.OutOfWork}
	f.Properties = map[string]Property{"safe": {Tested: 9}, "useful": {Tested: 9, IsReached: true}}
	f.HasMoved, f.HasDelivered, f.IsActive, f.Evidence.HasEffect = true, true, true, true
	return f
}

func looking(looks property.Looks) search.Evidence {
	return search.Evidence{Evidence: property.Evidence{Properties: map[string]property.Looks{"safe": looks}}, HasEffect: true}
}

func TestDecide(t *testing.T) {
	idle := property.Looks{Gap: property.Gap{Kind: property.NotYet, Text: "nothing has changed"}}
	mistaken := property.Looks{Gap: property.Gap{Kind: property.Mistaken, Text: "no agent has that type"}}
	prove := func(f *Findings) { f.Proof = &Proof{Covers: []string{"safe"}} }
	for _, test := range []struct {
		name    string
		changes []func(*Findings)
		want    Verdict
		caveats []Kind
	}{
		{"a sample", nil, Incomplete, nil},
		{"a complete search", changes(func(f *Findings) { f.IsComplete = true }), Holds, nil},
		{"a proof", changes(prove), Holds, nil},
		{"a proof of another property", changes(func(f *Findings) { f.Proof = &Proof{} }), Incomplete, nil},
		{"a proof of a property that the system has not tested", changes(prove, func(f *Findings) { f.Properties["safe"] = Property{} }), Incomplete, nil},
		{"a proof without a witness", changes(prove, func(f *Findings) { f.Properties["useful"] = Property{} }), Incomplete, []Kind{Unreached}},
		{"a proof that refutes", changes(prove, func(f *Findings) {
			f.Properties["useful"], f.Refuted = Property{}, map[string]bool{"useful": true}
		}), Violated, nil},
		{"a proof with a halt", changes(prove, func(f *Findings) { f.Proof.Evidence.HasHalted = true }), Incomplete, nil},
		{"a proof before any delivery", changes(prove, func(f *Findings) { f.HasDelivered = false }), Incomplete, nil},
		{"a proof of a system without messages", changes(prove, func(f *Findings) { f.HasDelivered, f.Proof.OnlyActs = false, true }), Holds, nil},
		{"a proof in which every fault is excluded", changes(prove, func(f *Findings) { f.Proof.Evidence.Excluded = 1 }), Incomplete, nil},
		{"a proof that sees a mistake", changes(prove, func(f *Findings) { f.Proof.Evidence = looking(mistaken) }), Untested, nil},
		{"nobody sees a change", changes(prove, func(f *Findings) { f.Evidence = looking(idle) }), Holds, []Kind{IdleProperty}},
		{"only the proof sees a change", changes(prove, func(f *Findings) {
			f.Evidence, f.Proof.Evidence = looking(idle), looking(property.Looks{HasRead: true})
		}), Holds, nil},
		{"a violation beside a proof", changes(prove, func(f *Findings) { f.Panic = &hunt.Script{} }), Violated, nil},
		{"a violation as plain Go", changes(prove, func(f *Findings) { f.PlainGo = "safe" }), Violated, nil},
		{"an idle system", changes(func(f *Findings) { f.IsComplete, f.IsActive = true, false }), Untested, nil},
		{"an idle fix", changes(func(f *Findings) { f.IsComplete, f.IsActive, f.IsFix = true, false, true }), Holds, []Kind{IdleMessages}},
		{"a real violation without a path", changes(func(f *Findings) { f.Unrepeated = []Unrepeated{{Property: "safe"}} }), Incomplete, []Kind{UnrepeatedViolation}},
		{"the same at a time limit", changes(func(f *Findings) {
			f.Unrepeated, f.EndedBy = []Unrepeated{{Property: "safe"}}, search.OutOfTime
		}), Incomplete, []Kind{UnrepeatedViolation}},
		{"a panic without a path, beside a proof", changes(prove, func(f *Findings) {
			f.Unrepeated = []Unrepeated{{Property: search.NoPanic, Lowered: map[string]int{"rounds": 1}}}
		}), Incomplete, []Kind{UnrepeatedViolation}},
	} {
		f := sample()
		for _, change := range test.changes {
			change(&f)
		}
		d := Decide(&model.System{}, checked, f)
		var kinds []Kind
		for _, c := range d.Caveats {
			kinds = append(kinds, c.Kind)
		}
		if d.Verdict != test.want || !slices.Equal(kinds, test.caveats) {
			t.Errorf("%s: %s, with the caveats %v; want %s and %v", test.name, d.Verdict, kinds, test.want, test.caveats)
		}
	}
}

func changes(all ...func(*Findings)) []func(*Findings) { return all }

func TestSamplesAddUpToNoProof(t *testing.T) {
	var all Findings
	for range 3 {
		one := sample()
		one.Sample.Moves = 100
		all = all.With(one)
	}
	if d := Decide(&model.System{}, checked, all); d.Verdict != Incomplete || d.IsFinal || all.Sample.Moves != 300 || all.Properties["safe"].Tested != 9 {
		t.Errorf("%+v from %+v", d, all)
	}
}

func TestASearchThatDecidesNeedsNoOther(t *testing.T) {
	complete := sample()
	complete.IsComplete, complete.IsExhausted = true, true
	complete.Properties["safe"] = Property{Tested: 4}
	for _, all := range []Findings{sample().With(complete), complete.With(sample())} {
		if d := Decide(&model.System{}, checked, all); d.Verdict != Holds || d.Properties[0].Tested != 4 {
			t.Errorf("%+v", d)
		}
	}
}

func TestOnlyAFinalDecisionProvesThatNothingPanics(t *testing.T) {
	for _, isComplete := range []bool{false, true} {
		f := sample()
		f.IsComplete, f.IsExhausted = isComplete, isComplete
		d := Decide(&model.System{}, checked, f)
		if d.Proves(search.NoPanic) != isComplete {
			t.Errorf("the verdict is %s, and it is a proof: %t", d.Verdict, !isComplete)
		}
	}
}
