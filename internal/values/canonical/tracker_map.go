package canonical

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"unsafe"
)

// mapImage contains the images of the entries of a map.
type mapImage struct {
	sorted []*entryImage
	byKey  map[string]*entryImage
	texts  map[string]string // a copy of the map, if it has this type
}

type entryImage struct {
	fate  fate
	key   string // encoded
	image        // of the value

	value reflect.Value // in the present map, if the entry is added or kept
}

// fate is what has become of an entry since the previous encoding.
type fate int

const (
	unseen fate = iota // collect has not got it
	added
	kept
)

func (t *Tracker) updateMap(im *image, at int, p *plan, v reflect.Value) {
	if im.entries == nil {
		im.entries = &mapImage{byKey: map[string]*entryImage{}}
	}
	m := im.entries
	changes, isRestUnchanged := m.changes(v)
	t.collect(m, p, changes)
	for i, e := range m.sorted {
		switch {
		case e.fate == added:
			t.patch.Insert(e.key)
			t.update(&e.image, at, p.elem, e.value)
		case e.fate == kept:
			t.patch.Copy(at, len(e.key))
			at = t.update(&e.image, at+len(e.key), p.elem, e.value)
		case isRestUnchanged:
			t.patch.Copy(at, len(e.key)+e.size)
			at += len(e.key) + e.size
		default:
			at += len(e.key) + e.size
			delete(m.byKey, e.key)
			m.sorted[i] = nil
		}
		e.fate = unseen
	}
	m.sorted = slices.DeleteFunc(m.sorted, func(e *entryImage) bool { return e == nil })
}

// changes returns a map with the entries of v that can have changed. If v is the map of a key-value store, and has lost no
// key, it finds them without the cost of reflection. Otherwise it returns v and false.
func (m *mapImage) changes(v reflect.Value) (_ reflect.Value, isRestUnchanged bool) {
	texts, ok := v.Interface().(map[string]string)
	if !ok {
		return v, false
	}
	changed, lost := map[string]string{}, len(m.texts)
	for key, text := range texts { //tidy:unordered into a map
		old, known := m.texts[key]
		if known {
			lost--
		}
		if !known || len(text) != len(old) || unsafe.StringData(text) != unsafe.StringData(old) {
			changed[key] = text
		}
	}
	if lost > 0 || len(changed) > 0 {
		m.texts = maps.Clone(texts) // a clone has the same layout, so the next comparison reads both in order
	}
	if lost > 0 {
		return v, false
	}
	return reflect.ValueOf(changed), true
}

// collect gives the entries of m their fates and values in the map v, and adds those that are new.
func (t *Tracker) collect(m *mapImage, p *plan, v reflect.Value) {
	var fresh []*entryImage
	key := reflect.New(p.key.typ).Elem()
	iter := v.MapRange()
	for iter.Next() {
		key.SetIterKey(iter)
		encoded := t.encoder.plain(p.key, key)
		e, known := m.byKey[string(encoded)]
		if known {
			e.fate = kept
		} else {
			e = &entryImage{fate: added, key: string(encoded), value: reflect.New(p.elem.typ).Elem()}
			m.byKey[e.key] = e
			fresh = append(fresh, e)
		}
		e.value.SetIterValue(iter)
	}
	if len(fresh) > 0 {
		m.merge(fresh)
	}
}

// merge adds entries to the sorted ones.
func (m *mapImage) merge(fresh []*entryImage) {
	byKey := func(a, b *entryImage) int { return cmp.Compare(a.key, b.key) }
	slices.SortFunc(fresh, byKey)
	merged := make([]*entryImage, 0, len(m.sorted)+len(fresh))
	for _, e := range fresh {
		i, _ := slices.BinarySearchFunc(m.sorted, e, byKey)
		merged = append(append(merged, m.sorted[:i]...), e)
		m.sorted = m.sorted[i:]
	}
	m.sorted = append(merged, m.sorted...)
}
