package canonical

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/values/treap"
)

// A shared map is a model.Map, or a type that is defined as one. Its plan has the kind Map, and most code that reads all of it works
// on a Go map with the same entries. The encoder and the decoder use its tree, because a search calls them for each handler. So do
// Normalize and a Tracker, so that their cost is that of its changes.

// rootField is the index of the tree in a shared map.
const rootField = 1

var untypedTree = reflect.TypeFor[treap.Untyped]()

func isSharedMap(t reflect.Type) bool {
	if t.Kind() != reflect.Struct || t.NumField() != rootField+1 {
		return false
	}
	root := t.Field(rootField).Type
	return root.Kind() == reflect.Pointer && root.Elem().PkgPath() == untypedTree.PkgPath()
}

// AsGoMap returns a Go map with the entries of v if that is a model.Map, and otherwise v itself. v can be invalid, or come from an
// unexported field.
func AsGoMap(v reflect.Value) reflect.Value {
	if v.Kind() != reflect.Struct || !isSharedMap(v.Type()) {
		return v
	}
	return treeOf(v).ToMap()
}

// SetGoMap sets v, an addressable Go map or model.Map, to the entries of a Go map.
func SetGoMap(v, entries reflect.Value) {
	if v.Kind() == reflect.Map {
		v.Set(entries)
		return
	}
	setEntries(v, entries)
}

func treeOf(v reflect.Value) treap.Untyped {
	root := v.Field(rootField)
	return reflect.NewAt(root.Type().Elem(), root.UnsafePointer()).Interface().(treap.Untyped)
}

func setTree(v reflect.Value, root treap.Untyped) {
	unrestricted(v.Field(rootField)).Set(reflect.ValueOf(root))
}

// setEntries sets a shared map to the entries of a Go map, which Normalize then takes for decoded.
func setEntries(v, entries reflect.Value) { setTree(v, treeOf(v).FromMap(entries)) }

func (c *compiler) sharedMap(p *plan) (r *refusal) {
	p.kind, p.least = reflect.Map, 1
	goMap := AsGoMap(reflect.Zero(p.typ)).Type()
	p.goMap, r = c.plan(goMap)
	if r != nil {
		return r
	}
	// If the type is recursive, the plan of the Go map can still lack these.
	p.key, _ = c.plan(goMap.Key())
	p.elem, _ = c.plan(goMap.Elem())
	return nil
}

// sharedMap is mapping without a Go map in between. The keys are numbers or strings.
func (d *decoder) sharedMap(p *plan, v reflect.Value) {
	n := d.length()
	if n == 0 || !d.claim(n, p.key.least+p.elem.least) || !d.enter() {
		return
	}
	defer d.leave()
	var last []byte
	i := 0
	setTree(v, treeOf(v).Filled(n, func(key, value reflect.Value) bool {
		before := d.in
		d.value(p.key, key)
		last = d.checkOrder(last, before, i)
		d.value(p.elem, value)
		i++
		return d.err == nil
	}))
}

func (c converter) assignSharedMap(t tree, p *plan, v reflect.Value) *LossError {
	entries := reflect.New(p.goMap.typ).Elem()
	loss := c.assignEntries(t, p.goMap, entries)
	setEntries(v, entries)
	return loss
}

func (e *encoder) normalizeSharedMap(p *plan, v reflect.Value, depth int) bool {
	if p.elem.isExact() {
		return true
	}
	root, ok := treeOf(v).Normalize(func(value reflect.Value) bool { return e.normalize(p.elem, value, depth) })
	setTree(v, root)
	return ok
}
