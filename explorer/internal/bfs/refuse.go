package bfs

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/renamed"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/trace"
)

// refuse returns an error if a checkpoint belongs to a different search.
func refuse(s *search.Search, h *Header) error {
	if s.System().MaxBehind != nil {
		h.Setting.MaxBehind = h.MaxBehind(*s.System())
	}
	written, given := flagsOf(h.Setting, h.KeepGoing, h.Symmetry != nil), flagsOf(trace.SettingOf(s.System()), s.KeepGoing, s.Symmetry != nil)
	if err := compareFlags(written, given); err != nil {
		return err
	}
	if !slices.EqualFunc(h.Symmetry, s.Classes(), slices.Equal) {
		return fmt.Errorf("it was written with the interchangeable agents %v, not %v", h.Symmetry, s.Classes())
	}
	if !slices.Equal(h.Listeners, call.Listeners(s.Sys.Model)) {
		return fmt.Errorf("%w: other agents have the method Disconnected", errChanged)
	}
	var then, now []string
	properties := s.Checker.Properties
	same := len(h.Properties) == len(properties)
	for i, p := range h.Properties {
		then = append(then, p.Name)
		same = same && renamed.Property(s.Sys.Model, p.Name) == properties[i].Name && p.Kind == properties[i].Kind.String()
	}
	for i := range properties {
		now = append(now, properties[i].Name)
	}
	if !same && h.IsOfAll && hasAllProperties(s) {
		return fmt.Errorf("the list of properties has changed %w", ErrOtherResults)
	}
	if !same {
		return fmt.Errorf("it was written with the properties %s, not %s", quotedList(then), quotedList(now))
	}
	if !slices.EqualFunc(h.Setting.OtherStarts, s.Sys.Model.OtherStarts, maps.Equal) {
		return errors.New("it was written with other start states")
	}
	return nil
}

func hasAllProperties(s *search.Search) bool {
	return len(s.Checker.Properties) == len(s.Sys.Model.Properties)
}

func quotedList(names []string) string {
	if len(names) == 0 {
		return "(none)"
	}
	return fmt.Sprintf("%q", names)
}

func flagsOf(s trace.Setting, keepGoing, symmetry bool) []string {
	flags := s.Flags()
	if keepGoing {
		flags = append(flags, "--keep-going")
	}
	if symmetry {
		flags = append(flags, "--symmetry")
	}
	return flags
}

// compareFlags returns an error that names the first flag that differs, or nil.
func compareFlags(then, now []string) error {
	names, before := byFlag(then)
	more, after := byFlag(now)
	for _, name := range append(names, more...) {
		switch b, a := before[name], after[name]; {
		case b == a:
		case b == "" && name == "--max-timeouts": // the limit can be the algorithm's own
			return fmt.Errorf("it was written with %s, not %s", name+" "+timeouts.Unlimited, a)
		case b == "":
			return fmt.Errorf("it was written without %s: remove this flag", a)
		case a == "":
			return fmt.Errorf("it was written with %s: add this flag", b)
		default:
			return fmt.Errorf("it was written with %s, not %s", b, a)
		}
	}
	return nil
}

// byFlag returns the names of the flags in order, and the text of each flag with all its values.
func byFlag(flags []string) (names []string, texts map[string]string) {
	texts = map[string]string{}
	for len(flags) > 0 {
		n := 1
		if len(flags) > 1 && !strings.HasPrefix(flags[1], "--") {
			n = 2
		}
		name := flags[0]
		names, texts[name] = append(names, name), strings.TrimSpace(texts[name]+" "+trace.CommandLine(flags[:n]...))
		flags = flags[n:]
	}
	return names, texts
}
