// Package search is the front end of Debian Code Search: Michael Stapelberg,
// "Debian Code Search", diploma thesis 2012, and its later streaming front end.
//
// A query goes to several index servers, which stream their results. The front end sorts
// them, so that the same query gives the same pages: by rank, and then by a hash of the
// path.
package search

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

const front model.ID = 1 // the index servers come after it

// Message is sent between the front end and the index servers.
type Message = model.Message[Body]

// Body is the content of a message.
type Body interface{ body() }

// Result is a match of the query.
type Result struct {
	Rank int
	Path string
}

type (
	Query struct{}            // to an index server
	Found struct{ Result }    // to the front end
	Ack   struct{}            // to the index server: a result has arrived
	End   struct{ Count int } // to the front end: that many results were sent
)

func (Query) body() {}
func (Found) body() {}
func (Ack) body()   {}
func (End) body()   {}

// Detail is the path.
func (f Found) Detail() string { return f.Path }

// Variant selects the precautions of the system. The correct algorithm has all of them.
type Variant struct {
	TiesByHash  bool // results of equal rank are sorted by hash, not by arrival
	SaysPartial bool // after a timeout, the results are marked as partial
	Window      bool // a server waits while too many results are in flight
}

// Index is the state of an index server.
type Index struct {
	Asked   bool
	Left    []Result // to be sent
	Sent    int
	Unacked int // the number of results that are sent but not acknowledged
	Ended   bool
}

type server struct {
	Variant
	found  func(self model.ID) []Result
	window int
}

func (v server) Fresh(self model.ID, _ []model.ID, _ int) (Index, []Message) {
	return Index{Left: v.found(self)}, nil
}

func (server) Receive(s Index, m Message) (Index, []Message) {
	switch m.Body.(type) {
	case Query:
		s.Asked = true
	case Ack:
		s.Unacked--
	}
	return s, nil
}

// Actions lets the server send results while the front end keeps up.
func (v server) Actions() []model.Action[Index, Body] {
	return []model.Action[Index, Body]{{Name: "search", Kind: model.Step, Fair: true, Do: func(s Index) (Index, []Message, bool) {
		switch {
		case !s.Asked || s.Ended || v.Window && s.Unacked == v.window:
			return s, nil, false
		case len(s.Left) == 0:
			s.Ended = true
			return s, []Message{{To: front, Body: End{s.Sent}}}, true
		}
		r := s.Left[0]
		s.Left, s.Sent, s.Unacked = s.Left[1:], s.Sent+1, s.Unacked+1
		return s, []Message{{To: front, Body: Found{r}}}, true
	}}}
}

// Label is the number of results sent, with a dot after the last.
func (server) Label(s Index) string {
	if s.Ended {
		return fmt.Sprintf("%d.", s.Sent)
	}
	return fmt.Sprint(s.Sent)
}

// Pages is the state of the front end.
type Pages struct {
	Results []Result         // in the order of the pages
	Got     map[model.ID]int // the number of results from each server
	Open    map[model.ID]int // for each unfinished server: the number of results that it has announced, or -1
	Partial bool
	Done    bool
}

type frontEnd struct {
	Variant
	servers []model.ID
}

func (f frontEnd) Fresh(model.ID, []model.ID, int) (Pages, []Message) {
	p := Pages{Got: map[model.ID]int{}, Open: map[model.ID]int{}}
	for _, id := range f.servers {
		p.Open[id] = -1
	}
	return p, model.ToAll[Body](f.servers, Query{})
}

func (f frontEnd) Receive(p Pages, m Message) (Pages, []Message) {
	if _, open := p.Open[m.From]; !open {
		return p, nil // the server has timed out
	}
	var sent []Message
	p = p.clone()
	switch b := m.Body.(type) {
	case Found:
		p.Results = f.insert(p.Results, b.Result)
		p.Got[m.From]++
		sent = []Message{{To: m.From, Body: Ack{}}}
	case End:
		p.Open[m.From] = b.Count
	}
	if p.Open[m.From] == p.Got[m.From] {
		p.close(m.From)
	}
	return p, sent
}

// Actions lets a server that does not answer time out.
func (f frontEnd) Actions() []model.Action[Pages, Body] {
	var actions []model.Action[Pages, Body]
	for _, id := range f.servers {
		actions = append(actions, model.Action[Pages, Body]{
			Name: fmt.Sprintf("give up on %d by", id), Kind: model.Timer, Fair: true,
			Awaits: func(Pages) string { return "its answer" },
			Do: func(p Pages) (Pages, []Message, bool) {
				if _, open := p.Open[id]; !open {
					return p, nil, false
				}
				p = p.clone()
				p.close(id)
				p.Partial = f.SaysPartial
				return p, nil, true
			},
		})
	}
	return actions
}

// insert inserts a result in order.
func (f frontEnd) insert(all []Result, r Result) []Result {
	at, _ := slices.BinarySearchFunc(all, r, func(a, b Result) int {
		if c := cmp.Compare(b.Rank, a.Rank); c != 0 || f.TiesByHash {
			return cmp.Or(c, cmp.Compare(hash(a.Path), hash(b.Path)), strings.Compare(a.Path, b.Path))
		}
		return -1 // after those that arrived earlier
	})
	return slices.Insert(slices.Clone(all), at, r)
}

func hash(path string) uint32 {
	h := fnv.New32a()
	h.Write([]byte(path))
	return h.Sum32()
}

func (p Pages) clone() Pages {
	p.Got, p.Open = maps.Clone(p.Got), maps.Clone(p.Open)
	return p
}

// close stops waiting for a server.
func (p *Pages) close(id model.ID) {
	delete(p.Open, id)
	p.Done = len(p.Open) == 0
}

// Label lists the results, each as the first letter of its path and its server. It ends
// with a dot if they are complete, and with ... if they remain partial.
func (frontEnd) Label(p Pages) string {
	var b strings.Builder
	for _, r := range p.Results {
		b.WriteString(r.Path)
	}
	switch {
	case p.Done && p.Partial:
		b.WriteString("...")
	case p.Done:
		b.WriteString(".")
	}
	return b.String() + " "
}
