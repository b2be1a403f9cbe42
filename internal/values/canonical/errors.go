package canonical

import (
	"reflect"
	"slices"
	"strings"
)

// A NotPlainError describes a part of a value that cannot be encoded.
type NotPlainError struct {
	// Path is the path to the part, starting with the name of a type: `Server.queue[3].done`. For
	// types, an element is `[]`. A map's key is always `[key]`. `(*)` dereferences a pointer, if it
	// is not implicit, and `.(Lead)` is an interface value of type Lead.
	Path string
	// Reason continues the sentence that starts with the path.
	Reason string
}

// Error returns one line.
func (e *NotPlainError) Error() string { return e.Path + " " + e.Reason }

// refusal is a NotPlainError under construction: each caller adds its path segment.
type refusal struct {
	reason string
	path   []string // innermost first
}

const keepPlain = "keep plain values only (structs, slices, maps, pointers to values)"

func refuse(reason string) *refusal { return &refusal{reason: reason} }

// refuseKind returns a refusal with advice. The noun has an article.
func refuseKind(noun, advice string) *refusal {
	return refuse("is " + noun + ", and " + noun + " cannot be part of a state or a message: " + advice)
}

// at adds a segment to the path. If r is nil, there is no refusal.
func (r *refusal) at(segment string) *refusal {
	if r != nil {
		r.path = append(r.path, segment)
	}
	return r
}

const (
	dereference = "(*)"
	element     = "[]"
	mapKey      = "[key]"
)

// In longer paths, segments in the middle are omitted.
const (
	longPath = 24
	pathTail = 8
)

// report returns the error for users. The last segment is the name of the root type.
func (r *refusal) report() *NotPlainError {
	var segments []string
	for i, s := range slices.Backward(r.path) {
		// Go's selectors dereference pointers implicitly.
		if s == dereference && i > 0 && isSelector(r.path[i-1]) {
			continue
		}
		segments = append(segments, s)
	}
	if len(segments) > longPath {
		segments = slices.Replace(segments, longPath-pathTail, len(segments)-pathTail, "…")
	}
	return &NotPlainError{Path: strings.Join(segments, ""), Reason: r.reason}
}

func isSelector(segment string) bool {
	return strings.HasPrefix(segment, ".") && !strings.HasPrefix(segment, ".(")
}

// rootName returns the start of the path for values of type t.
func rootName(t reflect.Type) string { return strings.TrimLeft(baseName(t), "*") }

// refuseType returns the reason why no value of type t is plain, or nil. It does not check the
// types of parts.
func refuseType(t reflect.Type) *refusal {
	switch t.PkgPath() {
	case "sync", "sync/atomic", "internal/sync":
		// Types defined as a sync.Mutex contain types of internal/sync.
		return refuseKind(article(t.String()), keepPlain)
	case "time":
		if t.Name() == "Location" { // it contains caches
			return refuseKind(article(t.String()), "keep a time.Duration or a number of your own")
		}
	}
	switch t.Kind() {
	case reflect.Chan:
		return refuseKind("a channel", keepPlain)
	case reflect.Func:
		return refuseKind("a function", keepPlain)
	case reflect.Uintptr:
		return refuseKind("a uintptr", "it may be an address, which differs from run to run; keep a uint64")
	case reflect.UnsafePointer:
		return refuseKind("an unsafe.Pointer", keepPlain)
	}
	return nil
}

func article(noun string) string {
	if strings.IndexByte("aeioAEIO", noun[0]) >= 0 {
		return "an " + noun
	}
	return "a " + noun
}

// refuseKey returns a refusal if the map key type t contains a pointer. Go compares pointers in
// keys by address, so two keys could have the same encoding. The values of interfaces are checked
// later.
func refuseKey(t reflect.Type) *refusal {
	switch t.Kind() {
	case reflect.Pointer:
		return refuse("is a pointer in a map key, and pointers that differ may point to equal values: use the value itself, or an ID, as the key")
	case reflect.Array:
		return refuseKey(t.Elem()).at(element)
	case reflect.Struct:
		for f := range t.Fields() {
			if r := refuseKey(f.Type); r != nil && f.Name != "_" {
				return r.at("." + f.Name)
			}
		}
	}
	return nil
}
