package walk

import (
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/trace"
)

// usage contains the fields that each kind of message uses.
//
// All kinds often share one struct, of which each sets a few fields. The other zeros mean nothing.
// A field counts as used if it is not zero in some message of its kind on a path.
type usage map[fieldOfKind]bool

type fieldOfKind struct{ kind, field string }

func usageOf(o trace.Outcome) usage {
	envelopes := slices.Clone(o.Start.Envelopes())
	for _, choice := range o.Made {
		envelopes = append(envelopes, choice.Sent...)
	}
	u := usage{}
	isKnown := map[string]bool{}
	for i, e := range envelopes {
		if !isKnown[e.Body] {
			isKnown[e.Body] = true
			u.learn(o.Stepper.Messages(envelopes[i : i+1])[0].Body)
		}
	}
	return u
}

func (u usage) learn(body any) {
	body = version.Own(body)
	kind := kindOf(body)
	for _, f := range canonical.Brief(body) {
		if !isBlank(body, f) {
			u[fieldOfKind{kind, f.Name}] = true
		}
	}
}

// shown returns those fields of a body that its text has. A nested struct that is all zero becomes
// one field. A nil usage leaves out no other.
func (u usage) shown(body any, kind string, fields []canonical.Field) (shown []canonical.Field) {
	const few = 3
	showsAll := u == nil || len(fields) <= few || typeName(body) == kind
	outermost := map[string]bool{}
	for _, f := range fields {
		name, _, _ := strings.Cut(f.Name, ".")
		outermost[name] = true
	}
	for _, f := range fields {
		isTelling := u[fieldOfKind{kind, f.Name}]
		isOneOfFew := len(outermost) <= few && outermost[f.Name]
		if name := blankStruct(body, fields, f.Name); name != "" {
			f = canonical.Field{Name: name, Text: "{}"}
		} else if !isZero(body, f) {
			isTelling = true
		}
		isShown := showsAll || isOneOfFew || isTelling
		if isShown && !slices.Contains(shown, f) {
			shown = append(shown, f)
		}
	}
	return shown
}

// typeName returns the name of the type of a body that has fields.
func typeName(body any) string { return reflect.Indirect(reflect.ValueOf(body)).Type().Name() }

// blankStruct returns the name of the outermost nested struct that contains a field and is all
// zero, or "".
func blankStruct(body any, fields []canonical.Field, name string) string {
	for i, r := range name {
		isSetInside := func(f canonical.Field) bool { return strings.HasPrefix(f.Name, name[:i+1]) && !isBlank(body, f) }
		if r == '.' && !slices.ContainsFunc(fields, isSetInside) {
			return name[:i]
		}
	}
	return ""
}

// isBlank reports whether a field of a body is zero or empty, even if that value has a name.
func isBlank(body any, f canonical.Field) bool { return f.Zero || isZero(body, f) }

// isZero reports whether a field of a body is zero or empty. A constant with a name is not: an answer
// that is Abort in every run can be the bug.
func isZero(body any, f canonical.Field) bool {
	if f.Kind == canonical.Constant {
		return slices.Contains([]string{"0", `""`, "[]", "{}", ""}, f.Text)
	}
	if f.Zero || f.Kind != canonical.Collection {
		return f.Zero
	}
	v := canonical.BriefField(body, f.Name)
	return v.IsValid() && isZeroCopy(v)
}

// isZeroCopy is reflect.Value.IsZero for a copy, in which an empty map is not nil.
func isZeroCopy(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Map, reflect.Slice:
		return v.Len() == 0
	case reflect.Array:
		for _, element := range v.Seq2() {
			if !isZeroCopy(element) {
				return false
			}
		}
		return true
	case reflect.Struct:
		for _, field := range v.Fields() {
			if !isZeroCopy(field) {
				return false
			}
		}
		return true
	}
	return v.IsZero()
}
