package explorer

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/printable"
)

// mergeCaveats combines the caveats of a report with those of another shard. Most say that
// something has never happened, which must be so in both. The others say that something has.
func (r *Report) mergeCaveats(shard *Report) {
	ofShard := withSubjects(shard.Caveats)
	var merged []Caveat
	for _, c := range r.Caveats {
		common, isInBoth := c.sharedWith(ofShard)
		if isInBoth || c.isOfEvent() {
			merged = append(merged, common)
		}
	}
	for _, c := range ofShard {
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

// storedSubjects finds the subjects in the texts of v0.1.8 and earlier releases, which stored none.
var storedSubjects = []struct {
	kind          CaveatKind
	text, subject string
}{
	{CaveatSkippedAgent, `whose type (.+) contains it: `, "$1"},
	{CaveatIgnoredActions, `^the agent (.+) has no method Actions`, "$1"},
	{CaveatIdleTimer, `^no run lets the timer ".*?" of (.+?) expire[,:]`, "$1"},
	{CaveatPreventedFault, `^the assumptions prevent (.+?)(, and so |, as far as |: )`, "$1"},
	{CaveatOtherVersion, `^old agents ignore the message (.+) of the stand-in (.+?), because `, "$1 from $2"},
	{CaveatOtherVersion, `^a node of the (\w+) version .+? the answer (.+) if the stand-in (.+?) waits there `, "$2 to $3 at the $1 version"},
	{CaveatOtherVersion, `.+`, "$0"},
}

// withSubjects returns a copy of the caveats of any release, in which none lacks its Subject.
func withSubjects(stored []Caveat) (caveats []Caveat) {
	for _, c := range stored {
		if c.Kind == CaveatIdleTimer && c.Timer == "" {
			caveats = append(caveats, c.byTimer()...)
			continue
		}
		if c.Subject == "" {
			c.Subject = c.subjectInText()
		}
		caveats = append(caveats, c)
	}
	return caveats
}

func (c Caveat) subjectInText() string {
	for _, form := range storedSubjects {
		if form.kind != c.Kind {
			continue
		}
		pattern := regexp.MustCompile(form.text)
		match := pattern.FindStringSubmatchIndex(c.Text)
		if match == nil {
			continue
		}
		subject := string(pattern.ExpandString(nil, form.subject, c.Text, match))
		if conjunction, hasItems := conjunctions[c.Kind]; hasItems {
			return strings.Replace(subject, " "+conjunction+" ", ", ", 1)
		}
		return subject
	}
	return ""
}

// byTimer splits a caveat of v0.1.5, which had one for all idle timers.
func (c Caveat) byTimer() (caveats []Caveat) {
	owners := map[string][]string{}
	for _, match := range regexp.MustCompile(`(".*?") of (.+?)(, | or | expire: )`).FindAllStringSubmatch(c.Text, -1) {
		name, _ := strconv.Unquote(match[1])
		owners[name] = append(owners[name], match[2])
	}
	if len(owners) == 0 {
		return []Caveat{c}
	}
	_, cure, _ := strings.Cut(c.Text, " expire: ")
	for _, name := range slices.Sorted(maps.Keys(owners)) {
		text := fmt.Sprintf("no run lets the timer %q of %s expire: %s", name, printable.Enumerate(owners[name], "or"), cure)
		caveats = append(caveats, Caveat{Kind: c.Kind, Timer: name, Subject: strings.Join(owners[name], ", "), Text: text})
	}
	return caveats
}
