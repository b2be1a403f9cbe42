package history

import "testing"

func TestRepeatsOnABusyMachine(t *testing.T) {
	const never = 1 << 30
	for name, c := range map[string]struct {
		calmEvery, deviantEvery int
		alsoDeviant             int // the number of one more replay that deviates
		deviatesWhenCalm        bool
		hasOneGoroutine         bool
		wantRepeats             int
		wantAgreement           bool
	}{
		"an idle machine":            {calmEvery: 2, deviantEvery: 7, wantRepeats: 100, wantAgreement: true},
		"a busy machine":             {calmEvery: 20, deviantEvery: 7, wantRepeats: 500, wantAgreement: true},
		"harmless disturbances":      {calmEvery: 20, deviantEvery: never, wantRepeats: 100, wantAgreement: true},
		"the service's own doing":    {calmEvery: 20, deviantEvery: 7, deviatesWhenCalm: true, wantRepeats: 500},
		"its own doing, but rarely":  {calmEvery: 20, deviantEvery: 13, deviatesWhenCalm: true, wantRepeats: 520},
		"one exception in a hundred": {calmEvery: 20, deviantEvery: 7, alsoDeviant: 40, wantRepeats: 2000, wantAgreement: true},
		"no replay is undisturbed":   {calmEvery: never, deviantEvery: 7, wantRepeats: 100},
		"no order can be disturbed":  {calmEvery: 20, deviantEvery: 7, hasOneGoroutine: true, wantRepeats: 100},
	} {
		r := repeats{isConcurrent: !c.hasOneGoroutine}
		for i := 1; r.needMore(); i++ {
			isDisturbed := i%c.calmEvery != 0
			canDeviate := isDisturbed || c.deviatesWhenCalm
			isDue := canDeviate && i%c.deviantEvery == 0
			var d deviation
			if isDue || i == c.alsoDeviant {
				d.at = new(Node)
			}
			r.add(d, isDisturbed)
		}
		agree := r.agreeOn(deviation{})
		if len(r.all) != c.wantRepeats || agree != c.wantAgreement {
			t.Errorf("%s: %d replays, which agree: %t; want %d and %t", name, len(r.all), agree, c.wantRepeats, c.wantAgreement)
		}
	}
}
