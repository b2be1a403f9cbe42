package explorer

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/printable"
)

// mergeCaveats combines the caveats of a report with those of another shard. Most say that
// something has never happened, which must be so in both. The others say that something has.
func (r *Report) mergeCaveats(shard *Report) {
	var merged []Caveat
	for _, c := range r.Caveats {
		common, isInBoth := c.sharedWith(shard.Caveats)
		if isInBoth || c.isOfEvent() {
			merged = append(merged, common)
		}
	}
	for _, c := range shard.Caveats {
		_, isInBoth := c.sharedWith(r.Caveats)
		if c.isOfEvent() && !isInBoth {
			merged = append(merged, c)
		}
	}
	r.Caveats = merged
	if r.Violation != nil {
		r.Caveats = nil
	}
	for _, c := range r.Caveats {
		if c.Unexercised != "" && !slices.Contains(r.Unexercised, c.Unexercised) {
			r.Unexercised = append(r.Unexercised, c.Unexercised)
		}
	}
}

// isOfEvent reports whether a caveat says that something has happened.
func (c Caveat) isOfEvent() bool {
	ofEvents := []CaveatKind{CaveatHalt, CaveatPlainGo, CaveatOtherVersion, CaveatLateEnd, CaveatUnrepeated}
	return slices.Contains(ofEvents, c.Kind) || c.Subject == verdict.SomeUpgrades
}

// conjunctions has the kinds whose Subject is a list, with the word before its last item in a text.
var conjunctions = map[CaveatKind]string{CaveatIdleTimer: "or", CaveatPreventedFault: "and"}

// sharedWith returns the part of a caveat that a list has, too. If there is none, it returns the
// whole caveat and false.
func (c Caveat) sharedWith(list []Caveat) (_ Caveat, isShared bool) {
	conjunction, hasItems := conjunctions[c.Kind]
	for _, other := range list {
		if c.Kind != other.Kind || c.Property != other.Property || c.Timer != other.Timer {
			continue
		}
		if c.Subject == other.Subject {
			return c, true
		}
		own, others := strings.Split(c.Subject, ", "), strings.Split(other.Subject, ", ")
		common := slices.DeleteFunc(slices.Clone(own), func(item string) bool { return !slices.Contains(others, item) })
		if hasItems && len(common) > 0 {
			narrow := strings.NewReplacer(printable.Enumerate(own, conjunction), printable.Enumerate(common, conjunction))
			c.Text, c.Unexercised = narrow.Replace(c.Text), narrow.Replace(c.Unexercised)
			c.Subject = strings.Join(common, ", ")
			return c, true
		}
	}
	return c, false
}
