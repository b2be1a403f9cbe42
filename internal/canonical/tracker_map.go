package canonical

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"
)

// mapImage contains the images of the entries of a map.
type mapImage struct {
	sorted []*entryImage
	byKey  map[string]*entryImage
}

type entryImage struct {
	fate  fate
	key   string // encoded
	name  string // the key itself, if it is a string
	image        // of the value

	value reflect.Value // in the present map, if the entry is added or kept
}

// fate is what has become of an entry since the previous encoding.
type fate int

const (
	removed fate = iota
	added
	kept
	unchanged // kept, and known to have the same value
)

func (t *Tracker) updateMap(im *image, at int, p *plan, v reflect.Value) {
	if im.entries == nil {
		im.entries = &mapImage{byKey: map[string]*entryImage{}}
	}
	m := im.entries
	if texts, ok := v.Interface().(map[string]string); !ok || !m.lookUp(texts) {
		t.collect(m, p, v)
	}
	for i, e := range m.sorted {
		switch e.fate {
		case removed:
			at += len(e.key) + e.size
			delete(m.byKey, e.key)
			m.sorted[i] = nil
		case added:
			t.patch.Insert(e.key)
			t.update(&e.image, at, p.elem, e.value)
		case kept:
			t.patch.Copy(at, len(e.key))
			at = t.update(&e.image, at+len(e.key), p.elem, e.value)
		case unchanged:
			t.patch.Copy(at, len(e.key)+e.size)
			at += len(e.key) + e.size
		}
		e.fate = removed // unless the next map has it
	}
	m.sorted = slices.DeleteFunc(m.sorted, func(e *entryImage) bool { return e == nil })
}

// lookUp is collect for the map of a key-value store, without the cost of reflection. It returns false if there are new keys.
func (m *mapImage) lookUp(texts map[string]string) bool {
	if len(texts) > len(m.sorted) {
		return false
	}
	found := 0
	for _, e := range m.sorted {
		text, ok := texts[e.name]
		switch {
		case !ok:
			continue
		case len(text) == len(e.text) && unsafe.StringData(text) == unsafe.StringData(e.text):
			e.fate = unchanged
		default:
			e.fate = kept
			e.value.SetString(text)
		}
		found++
	}
	return found == len(texts)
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
			if p.key.kind == reflect.String {
				e.name = key.String()
			}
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
