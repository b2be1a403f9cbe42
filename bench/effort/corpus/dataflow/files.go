package dataflow

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type counts map[string]int

type fileName struct {
	Attempt int
	Worker  model.ID
	Number  int
}

// A table contains the counts that have changed in some period. It never changes.
type table struct {
	Name   fileName
	Counts counts
}

// merged returns the newest count of each word. The tables of a worker are in the order of their age, the oldest first.
func merged(tables []table) counts {
	all := counts{}
	for _, t := range tables {
		maps.Copy(all, t.Counts)
	}
	return all
}

// A registry lists the files that the coordinator knows of, each with the last checkpoint that uses it.
type registry []fileUse

type fileUse struct {
	Name       fileName
	Checkpoint int
}

func (j job) register(r registry, id int, names []fileName) registry {
	r = slices.Clone(r)
	for _, name := range names {
		i := slices.IndexFunc(r, func(u fileUse) bool { return u.Name == name })
		if i < 0 {
			r = append(r, fileUse{name, id})
		} else if id > r[i].Checkpoint || j.mistake == lateAckLowersUse {
			r[i].Checkpoint = id
		}
	}
	return r
}

// sweep takes out the files that a complete checkpoint has dropped. No later checkpoint can use them again.
func (r registry) sweep(id int) (kept registry, unused []fileName) {
	for _, u := range r {
		if u.Checkpoint < id {
			unused = append(unused, u.Name)
		} else {
			kept = append(kept, u)
		}
	}
	return kept, unused
}

type (
	upload   struct{ Table table }
	uploaded struct{ Name fileName }
	remove   struct{ Names []fileName }
	fetch    struct {
		Attempt int
		Names   []fileName
	}
	fetched struct {
		Attempt int
		Tables  []table
	}
)

func (m upload) Detail() string   { return fmt.Sprint(m.Table.Name.Number) }
func (m uploaded) Detail() string { return fmt.Sprint(m.Name.Number) }

type storeState map[fileName]counts

func (s storeState) read(names []fileName) (tables []table, ok bool) {
	for _, name := range names {
		content, exists := s[name]
		if !exists {
			return nil, false
		}
		tables = append(tables, table{name, content})
	}
	return tables, true
}

type store struct{}

func (store) Fresh(model.ID, []model.ID, int) (storeState, []message) {
	return nil, nil
}

func (store) Receive(s storeState, m message) (storeState, []message) {
	switch body := m.Body.(type) {
	case upload:
		return with(s, body.Table.Name, body.Table.Counts), send(m.From, uploaded{body.Table.Name})
	case remove:
		s = maps.Clone(s)
		for _, name := range body.Names {
			delete(s, name)
		}
	case fetch:
		// Only an attempt that has been replaced can ask for a removed file.
		if tables, ok := s.read(body.Names); ok {
			return s, send(m.From, fetched{body.Attempt, tables})
		}
	}
	return s, nil
}
