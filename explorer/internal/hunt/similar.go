package hunt

import (
	"strings"
	"unicode"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// likeness is what similar moves have in common. It leaves out what shifts if a path loses a round,
// or a system gets a lower parameter: the content of a message, a choice, and the numbers in the name
// of an action. It depends on no table, so it can be compared across systems.
type likeness struct {
	kind        model.MoveKind
	agent, from model.ID // 0 for the environment, and for a sender that the system does not tell apart
	name        string   // the kind of the message, or the letters of the action
}

// likenessOf returns equal values for similar moves.
func likenessOf(sys global.System, m global.Move) likeness {
	l := likeness{kind: m.Kind, agent: model.ID(m.Agent + 1)}
	switch {
	case m.Message >= 0:
		message := &sys.Messages[m.Message]
		l.from, l.name = message.From, kindOf(message)
	case m.Kind == model.Partition || m.Kind == model.Heal || m.Kind == model.Tick:
		l.agent = 0
	default:
		l.name = strings.Map(keepLetter, m.Action)
	}
	return l
}

func keepLetter(r rune) rune {
	if unicode.IsLetter(r) {
		return r
	}
	return -1
}
