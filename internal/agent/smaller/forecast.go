package smaller

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// Factor is the measured cost of raising one value: the ratio of two rungs that differ only in it.
type Factor struct {
	Name      string
	From, To  int // To is math.MaxInt for a budget that is unlimited
	Work      float64
	IsAtLeast bool // the search of the larger setting has not ended
}

// Forecaster predicts the costs of settings from the rungs of a ladder, as they were when it was
// made.
//
// It takes the costliest rung below the setting, and multiplies by a factor for each value that is
// higher. A rung whose search has not ended gives a lower bound in the same way.
//
// Most costs grow more slowly from step to step, so it takes them for powers of the values. That
// errs on the low side, like all else that it cannot see, such as a fault that needs another.
// Memory is taken to grow as work does.
type Forecaster struct {
	ladder  *Ladder
	factors map[string][]Factor // by axis, from the cheapest pair of rungs to the costliest
}

// Forecast is a cost of the winning search of a setting. It is never below that of an unfinished
// one.
type Forecast struct {
	Work, Memory float64

	// Most is a cautious estimate of the work. It takes the whole factor for each step by one, and
	// doubles it, because factors can also grow.
	Most float64

	// IsMeasured says that it rests on finished searches, for each value that is higher than in
	// them.
	IsMeasured bool
}

// Forecaster returns one for the results so far.
func (l *Ladder) Forecaster() *Forecaster {
	f := &Forecaster{ladder: l, factors: map[string][]Factor{}}
	measured := slices.DeleteFunc(slices.Clone(l.rungs), func(r *Rung) bool { return !r.hasCost() })
	slices.SortStableFunc(measured, func(a, b *Rung) int { return cmp.Compare(a.Work, b.Work) })
	for _, high := range measured {
		for _, low := range measured {
			if low.HasEnded() && high.Setting.Includes(low.Setting) {
				f.learn(low, high)
			}
		}
	}
	return f
}

// learn takes the factor of two rungs, if they differ in one value.
func (f *Forecaster) learn(low, high *Rung) {
	differing := slices.DeleteFunc(slices.Clone(f.ladder.space.axes), func(a axis) bool { return a.in(low.Setting) == a.in(high.Setting) })
	if len(differing) != 1 {
		return
	}
	a := differing[0]
	found := Factor{
		Name: a.name, From: a.in(low.Setting), To: a.in(high.Setting), IsAtLeast: !high.HasEnded(),
		Work: float64(high.Work) / float64(low.Work),
	}
	if high.HasEnded() || found.Work > f.factor(a.name, found.From).scale(a, found.From, found.To) {
		f.factors[a.name] = append(f.factors[a.name], found)
	}
}

// factor returns the best one for raising a value, or the zero Factor. It prefers a pair that
// begins no higher, because the first steps often cost far more than the later ones suggest.
func (f *Forecaster) factor(name string, from int) (best Factor) {
	for _, factor := range f.factors[name] {
		if best.Work == 0 || factor.From <= max(from, best.From) {
			best = factor
		}
	}
	return best
}

// scale converts the factor to another step on its axis. Without a factor, the result is 1.
func (f Factor) scale(a axis, from, to int) float64 {
	if f.Work <= 1 {
		return 1
	}
	return math.Pow(f.Work, a.distance(from, to)/a.distance(f.From, f.To))
}

// steps returns the difference of two values. No limit counts as one step, because a finite system
// spends only a few faults, or need not count them.
func steps(from, to int) float64 {
	if to == unlimited {
		return 1
	}
	return float64(to - from)
}

// distance returns the logarithm of the ratio of two values.
func (a axis) distance(from, to int) float64 {
	offset := 0
	if len(a.values) > 0 {
		offset = max(0, 1-a.values[0])
	}
	return math.Log1p(steps(from, to) / float64(from+offset))
}

// Of returns the forecast for a setting. It is zero if nothing below it was searched.
func (f *Forecaster) Of(setting Setting) (forecast Forecast) {
	var base, furthest Rung
	var least float64 // by the searches that have not ended
	for _, r := range f.ladder.rungs {
		isSame := maps.Equal(r.Setting, setting)
		switch {
		case r.Status == Lost && setting.Includes(r.Setting):
			return Forecast{Work: math.Inf(1), Most: math.Inf(1)}
		case !r.hasCost() || !setting.Includes(r.Setting):
		case r.HasEnded() && isSame:
			return Forecast{Work: float64(r.Work), Most: float64(r.Work), Memory: float64(r.Memory), IsMeasured: true}
		case r.HasEnded() && r.isBetterBase(base):
			base = *r
		case !r.HasEnded():
			least = max(least, f.above(*r, setting).Work)
			if r.Work > furthest.Work {
				furthest = *r
			}
		}
	}
	forecast.Most = math.Inf(1)
	if base.HasEnded() {
		forecast = f.above(base, setting)
	}
	isOverrun := least > forecast.Work
	forecast.Work = max(forecast.Work, least)
	if isOverrun || !forecast.IsMeasured {
		forecast.Most = max(forecast.Most, unmeasured*forecast.Work)
	}
	if furthest.Work > base.Work {
		base = furthest
	}
	forecast.Memory = float64(base.Memory) * forecast.Work / float64(max(1, base.Work))
	return forecast
}

// isBetterBase reports whether a rung is larger than another or, if neither includes the other,
// costlier.
func (r *Rung) isBetterBase(other Rung) bool {
	if !other.HasEnded() || r.Setting.Includes(other.Setting) {
		return true
	}
	return r.Work >= other.Work && !other.Setting.Includes(r.Setting)
}

// unmeasured is the factor for Forecast.Most if only a lower bound is known.
const unmeasured = 15

// above returns the forecast for a setting from one rung that it includes.
func (f *Forecaster) above(base Rung, setting Setting) Forecast {
	forecast := Forecast{Work: float64(base.Work), Most: float64(base.Work), IsMeasured: true}
	for _, a := range f.ladder.space.axes {
		from, to := a.in(base.Setting), a.in(setting)
		if from == to {
			continue
		}
		factor := f.factor(a.name, from)
		forecast.IsMeasured = forecast.IsMeasured && factor.Work > 0 && !factor.IsAtLeast
		forecast.Work *= factor.scale(a, from, to)
		ofOne := math.Pow(max(1, factor.Work), 1/max(1, steps(factor.From, factor.To)))
		forecast.Most *= math.Pow(2*ofOne, steps(from, to))
	}
	return forecast
}

// Factors returns one for each value that multiplies the work by at least a ratio, the highest
// first.
func (f *Forecaster) Factors(least float64) (factors []Factor) {
	for _, name := range slices.Sorted(maps.Keys(f.factors)) {
		costliest := f.factor(name, unlimited)
		if costliest.Work >= least {
			factors = append(factors, costliest)
		}
	}
	slices.SortStableFunc(factors, func(a, b Factor) int { return cmp.Compare(b.Work, a.Work) })
	return factors
}

// Frontier returns the settings that raise one value of a largest proved one, up to its next step.
// Each has the Lacks of the rung below it.
func (l *Ladder) Frontier() (higher []Rung) {
	for _, r := range l.largestEnded() {
		for _, a := range l.space.axes {
			next, exists := l.above(r.Setting, a)
			if !exists || r.Status != Measured {
				continue
			}
			settings := []Setting{next}
			for value := a.in(r.Setting) + 1; value < a.in(next) && a.top != unlimited && len(settings) < mostBetween; value++ {
				settings = append(settings, a.with(r.Setting, value))
			}
			for _, s := range settings {
				if !s.IsWhole() && !l.isPassed(s) {
					higher = append(higher, Rung{Setting: s, Lacks: r.Lacks})
				}
			}
		}
	}
	return higher
}

// mostBetween limits those settings for a large value. No forecast is trusted over so many steps.
const mostBetween = 8
