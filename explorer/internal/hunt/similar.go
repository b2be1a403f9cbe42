package hunt

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/model"
)

// likeness is what similar moves have in common: all but the content of their message.
type likeness struct {
	move    local.MoveName // without a message
	from    model.ID
	message string // its kind
}

// likenessOf returns equal values for similar moves.
func likenessOf(sys global.System, m global.Move) likeness {
	l := likeness{move: m.Name()}
	if m.Message >= 0 {
		message := &sys.Messages[m.Message]
		l.move.Message, l.from, l.message = -1, message.From, kindOf(message)
	}
	return l
}
