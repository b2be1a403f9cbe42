package walk

import (
	"maps"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// Arrow is a message on its way. Moves are counted from 0.
type Arrow struct {
	From, To model.ID
	Label    string
	Sent     int  // the move that sends it; -1: the start
	Arrives  int  // the move that delivers it; -1: none
	Lost     int  // the move in which the network loses it; -1: none
	Gone     bool // it is lost with its connection, on a cut link, or with the process that sent it to itself
}

// End returns the move in which the message arrives or is lost, or -1.
func (a Arrow) End() int { return max(a.Arrives, a.Lost) }

// Fate describes why the message did not arrive.
func (a Arrow) Fate() string {
	if a.Gone || a.Lost >= 0 {
		return "lost"
	}
	return "still on its way"
}

// arrows contains all messages in order of sending, and the indexes of those that are still on
// their way.
type arrows struct {
	network model.Network
	all     []Arrow
	open    map[link]map[Sent][]int
}

// link is a sender and a receiver. A fault loses all messages on a link or none, so a move need not look at each message.
type link struct{ from, to model.ID }

func (f *arrows) send(sent []Sent, move int) {
	for _, m := range sent {
		f.add(m, Arrow{From: m.From, To: m.To, Label: printable.Line(m.Text), Sent: move, Arrives: -1, Lost: -1})
	}
}

func (f *arrows) add(m Sent, a Arrow) {
	on := link{m.From, m.To}
	if f.open[on] == nil {
		f.open[on] = map[Sent][]int{}
	}
	f.open[on][m] = append(f.open[on][m], len(f.all))
	f.all = append(f.all, a)
}

// apply records the effect of a move. It returns the number of the move that sent its message,
// counted from 1, or 0.
func (f *arrows) apply(m model.Move, move int) (sentIn int) {
	fate := m.Kind.Fate(f.network)
	key := SentOf(model.Message[any]{From: m.From, To: m.To, Body: m.Body})
	open := f.open[link{m.From, m.To}]
	if m.Kind.OfMessage() && len(open[key]) > 0 {
		at := open[key][0]
		a := &f.all[at]
		sentIn = a.Sent + 1
		end := &a.Arrives
		if m.Kind.Fault() && fate < model.Ends || m.Kind == model.Miss {
			end = &a.Lost
		}
		switch {
		case fate == model.Doubles:
			f.add(key, *a)
		case fate != model.Stays && fate != model.Ends:
			*end = move
			open[key] = open[key][1:]
		case fate == model.Stays: // it can arrive several times; each time is an arrow
			if a.Arrives >= 0 {
				f.all = append(f.all, *a)
				end = &f.all[len(f.all)-1].Arrives
			}
			*end = move
		}
	}
	f.lose(func(from, to model.ID) bool { return fate.Loses(m, from, to) })
	return sentIn
}

// cut records the loss of the messages on cut links.
func (f *arrows) cut(cuts []model.Cut) {
	for _, c := range cuts {
		if !f.network.Retransmits() {
			f.lose(c.Severs)
		}
	}
}

// lose records the loss of all messages on some links.
func (f *arrows) lose(on func(from, to model.ID) bool) {
	maps.DeleteFunc(f.open, func(l link, messages map[Sent][]int) bool {
		if !on(l.from, l.to) {
			return false
		}
		for _, open := range messages { //tidy:unordered each is marked
			for _, at := range open {
				f.all[at].Gone = true
			}
		}
		return true
	})
}
