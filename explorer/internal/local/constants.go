package local

import "github.com/caulk-go/caulk/model"

// HasCopyOfConstant reports whether two states or messages differ only in that one has a constant where the other has an equal
// copy. Releases that did not know constants gave both the same number.
func (t *Table) HasCopyOfConstant() bool {
	if !t.Caller.HasConstants() {
		return false
	}
	for i, a := range t.Agents {
		unmarked := func(s State) string { return t.Caller.UnmarkedLocal(model.ID(i+1), s.Bytes) }
		if merges(a.States, func(s State) string { return s.Bytes }, unmarked) {
			return true
		}
	}
	if merges(t.Messages, func(m Message) string { return m.Body }, func(m Message) string { return t.Caller.UnmarkedBody(m.Body) }) {
		return true
	}
	return t.Observer != nil && merges(t.Observer.States, func(s string) string { return s }, t.Caller.UnmarkedMemory)
}

// merges reports whether two values have different encodings, but the same one without marks.
func merges[T any](values []T, encoding, unmarked func(T) string) bool {
	known := map[string]string{}
	for _, v := range values {
		key := unmarked(v)
		if other, ok := known[key]; ok && other != encoding(v) {
			return true
		}
		known[key] = encoding(v)
	}
	return false
}
