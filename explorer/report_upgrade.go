package explorer

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
)

// This file reads the reports of earlier releases, so that all other code knows only today's form.

// reportFields is a Report without its methods.
type reportFields Report

// storedReport has the keys that any release has written.
type storedReport struct {
	reportFields
	Awry   *[]Unhandled `json:"awry"`   // v0.0.1 has it in place of "unhandled", and up to v0.2.0 it is a copy
	Reduce []string     `json:"reduce"` // up to v0.2.0; it repeats an option
}

// UnmarshalJSONFrom reads the report of any release, and gives it today's form. Both encoding/json
// and encoding/json/v2 call it. A struct that embeds a Report inherits this method, which fills none of
// its other fields, so decode these in a second step.
func (r *Report) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	stored := storedReport{reportFields: reportFields(*r)}
	if err := json.UnmarshalDecode(d, &stored); err != nil {
		return err
	}
	*r = stored.upgraded()
	return nil
}

// upgraded returns a stored report in today's form. It changes nothing in a report of today.
func (s storedReport) upgraded() Report {
	r := Report(s.reportFields)
	r.Unhandled = cmp.Or(r.Unhandled, s.Awry)
	r.Caveats = nil
	for _, c := range s.Caveats {
		r.Caveats = append(r.Caveats, c.upgraded()...)
	}
	if e := r.Effort; e != nil && e.Remedy != nil && len(e.Factors) > 0 {
		hasStep := e.Remedy.Lowered != nil || e.Remedy.Forecast != nil || e.Remedy.HasNothingToLower
		isEndless := e.Remedy.Growing != "" || e.Remedy.PilesUp
		if !hasStep && !isEndless { // up to v0.1.8, the advice was to lower the highest factor
			e.Remedy.Lower = cmp.Or(e.Remedy.Lower, e.Factors[0].Name)
		}
	}
	return r
}

// UnmarshalJSONFrom reads the comparison of any release, as [Report.UnmarshalJSONFrom] reads a report.
func (c *Comparison) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	type fields Comparison // without this method
	type side struct {
		Side
		AwryPairs int `json:"awry_pairs"`
	}
	stored := struct {
		*fields
		Older     side         `json:"older"`
		Newer     side         `json:"newer"`
		NewlyAwry []PairChange `json:"newly_awry"`
		StillAwry []PairChange `json:"still_awry"`
	}{fields: (*fields)(c)}
	if err := json.UnmarshalDecode(d, &stored); err != nil {
		return err
	}
	c.Older, c.Newer = stored.Older.Side, stored.Newer.Side
	if c.NewlyUnhandled == nil { // v0.0.1 has only the former keys
		c.NewlyUnhandled, c.StillUnhandled = stored.NewlyAwry, stored.StillAwry
		c.Older.UnhandledPairs, c.Newer.UnhandledPairs = stored.Older.AwryPairs, stored.Newer.AwryPairs
	}
	return nil
}

// upgraded returns the caveats of today that say the same as a stored one.
func (c Caveat) upgraded() []Caveat {
	if c.Kind == CaveatUnprovedLiveness || c.Kind == CaveatIdleTimer && strings.Contains(c.Text, ", as far as the search went: ") {
		c.IsOfSample = true // up to v0.2.0, only the text says so
	}
	switch {
	case c.Kind == CaveatIdleTimer && c.Timer == "":
		return c.byTimer()
	case c.Kind == CaveatSmallerViolation && strings.HasPrefix(c.Text, "a proof has met a violation of "):
		c.Kind = CaveatUnrepeated // from v0.1.6 to v0.1.8, only the text tells it from a mere doubt
	case c.Subject == "":
		c.Subject = c.subjectInText()
	}
	return []Caveat{c}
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
		caveats = append(caveats, Caveat{Kind: c.Kind, Timer: name, Subject: strings.Join(owners[name], ", "), Text: text, IsOfSample: c.IsOfSample})
	}
	return caveats
}
