package canonical

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
)

// Types contains the plans of types, and the known dynamic types of interface values: those that
// were encoded or registered. It is safe for concurrent use.
//
// The tag of a dynamic type is its name with package paths, and the same in every process. Only
// types declared inside functions can share a name. The second such type gets the tag `name#2`, and
// so on, in the order in which they are encoded or registered. To get the same tags in every
// process, register these types first, in a fixed order. Otherwise, the order can depend on races
// between goroutines, or on the iteration order of a map. (If such a type is a type argument, its
// name contains a number from the compiler, which can change with the source.)
type Types struct {
	mu       sync.Mutex // guards plans, and is held while dynamic is replaced
	plans    map[reflect.Type]*plan
	dynamic  atomic.Pointer[knownTypes] // replaced, never modified, so that readers need no lock
	encoders sync.Pool                  // of *encoder
	name     func(reflect.Type) string  // in tags and fingerprints
}

type knownTypes struct {
	byType map[reflect.Type]*dynamicType
	byTag  map[string]*dynamicType
}

// dynamicType is a possible type of an interface value.
type dynamicType struct {
	tag     string
	neutral string // see neutralTag
	plan    *plan
	fits    atomic.Pointer[plan] // an interface that it is known to implement
}

// implements remembers its last success, because reflect takes longer for this test than the decoder does for a small value.
func (d *dynamicType) implements(face *plan) bool {
	if d.fits.Load() == face {
		return true
	}
	ok := d.plan.typ.Implements(face.typ)
	if ok {
		d.fits.Store(face)
	}
	return ok
}

// NewTypes returns empty Types.
func NewTypes() *Types {
	ts := &Types{plans: map[reflect.Type]*plan{}, name: TypeName}
	ts.dynamic.Store(&knownTypes{})
	return ts
}

// Codec returns the codec of t. It returns a *[NotPlainError] if the type shows that its values are
// not plain. The values of interfaces are checked only when they are encoded.
func (ts *Types) Codec(t reflect.Type) (*Codec, error) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	p, r := ts.planOf(t)
	if r != nil {
		return nil, r.at(rootName(t)).report()
	}
	return &Codec{types: ts, plan: p}, nil
}

// Register adds a dynamic type of interface values, so that they can be decoded before one was
// encoded. Types in interfaces inside t must be registered separately. Repeated calls have no
// effect. It returns a *[NotPlainError], or an error if t is nil or an interface type.
func (ts *Types) Register(t reflect.Type) error {
	if t == nil {
		return errors.New("cannot register the type of nil: give a value of the type")
	}
	if t.Kind() == reflect.Interface {
		return fmt.Errorf("cannot register %s, an interface: register the types that it may hold", baseName(t))
	}
	if _, r := ts.addDynamic(t); r != nil {
		return r.at(rootName(t)).report()
	}
	return nil
}

// Dynamic returns the known dynamic types, sorted by tag.
func (ts *Types) Dynamic() []reflect.Type {
	known := ts.dynamic.Load().byTag
	types := make([]reflect.Type, 0, len(known))
	for _, tag := range slices.Sorted(maps.Keys(known)) {
		types = append(types, known[tag].plan.typ)
	}
	return types
}

// planOf returns the plan of t. The caller holds mu.
func (ts *Types) planOf(t reflect.Type) (*plan, *refusal) {
	c := compiler{known: ts.plans, built: map[reflect.Type]*plan{}}
	p, r := c.plan(t)
	if r == nil {
		c.finish()
		maps.Copy(ts.plans, c.built)
	}
	return p, r
}

// addDynamic returns the dynamic type for t, and adds it if necessary.
func (ts *Types) addDynamic(t reflect.Type) (*dynamicType, *refusal) {
	if d := ts.dynamic.Load().byType[t]; d != nil {
		return d, nil
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	known := ts.dynamic.Load()
	if d := known.byType[t]; d != nil { // added meanwhile
		return d, nil
	}
	p, r := ts.planOf(t)
	if r != nil {
		return nil, r
	}
	name := ts.name(t)
	d := &dynamicType{tag: name, neutral: neutralTag(t), plan: p}
	for n := 2; known.byTag[d.tag] != nil; n++ {
		d.tag = name + "#" + strconv.Itoa(n)
	}
	next := &knownTypes{byType: map[reflect.Type]*dynamicType{t: d}, byTag: map[string]*dynamicType{d.tag: d}}
	maps.Copy(next.byType, known.byType)
	maps.Copy(next.byTag, known.byTag)
	ts.dynamic.Store(next)
	return d, nil
}

// Fingerprint returns a hexadecimal hash of everything that the encoding of t depends on: its
// structure, and the names of fields and types with their package paths. If two processes have
// equal fingerprints, each can decode the other's encodings, except for the dynamic types of
// interfaces, which have their own fingerprints. The errors are those of [Types.Codec].
func (ts *Types) Fingerprint(t reflect.Type) (string, error) {
	c, err := ts.Codec(t)
	if err != nil {
		return "", err
	}
	h := sha256.New()
	d := describer{w: h, name: ts.name, met: map[*plan]int{}}
	d.describe(c.plan)
	return hex.EncodeToString(h.Sum(nil)), nil
}

// describer writes the description of a type. Repeated types, for example in recursive ones, are
// replaced by their number.
type describer struct {
	w    io.Writer
	name func(reflect.Type) string
	met  map[*plan]int
}

func (d *describer) describe(p *plan) {
	p = cmp.Or(p.goMap, p)
	if n, again := d.met[p]; again {
		fmt.Fprintf(d.w, "#%d\n", n)
		return
	}
	d.met[p] = len(d.met)
	fmt.Fprintf(d.w, "%s %s %d %d %t\n", d.name(p.typ), p.kind, p.count, len(p.fields), p.pad)
	for _, f := range p.fields {
		fmt.Fprintf(d.w, "%s\n", f.name)
		d.describe(f.plan)
	}
	if p.key != nil {
		d.describe(p.key)
	}
	if p.elem != nil {
		d.describe(p.elem)
	}
}
