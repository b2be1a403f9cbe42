package locktxn

import (
	"fmt"
	"reflect"

	"github.com/caulk-go/caulk/model"
)

// TS is a timestamp. A transaction is known by its start timestamp.
type TS int

// loadedAt is the timestamp of the first version of every key.
const loadedAt TS = 1

// Key names a row.
type Key byte

func (k Key) String() string { return string(rune(k)) }

var keys = []Key{'a', 'b', 'c'}

// Op is what a transaction does to a key.
type Op string

const (
	put      Op = "put"
	remove   Op = "delete"
	guard    Op = "guard"    // conflicts as a put does, but keeps the value: SELECT FOR UPDATE
	rollback Op = "rollback" // only in records
)

// packet is a request, or the reply to the request with the same Call. Call 0 gets no reply.
type packet struct {
	Call int
	Body any
}

func (p packet) Kind() string   { return reflect.TypeOf(p.Body).Name() }
func (p packet) Detail() string { return fmt.Sprintf("#%d %v", p.Call, p.Body) }

type message = model.Message[packet]

func reply(m message, body any) []message {
	if m.Body.Call == 0 {
		return nil
	}
	return model.Send(m.From, packet{m.Body.Call, body})
}

// The requests.
type (
	getTS struct{}
	get   struct {
		Key    Key
		At     TS
		Bypass []TS // transactions that can only commit after At
	}
	prewrite struct {
		Key, Primary Key
		Start        TS
		Op           Op
	}
	commit struct {
		Key       Key
		Start, At TS
	}
	undo struct {
		Key     Key
		Primary Key
		Start   TS
	}
	checkStatus struct {
		Primary     Key
		Start       TS
		Reader      TS   // the snapshot of a reader that wants to pass the lock, or 0
		UndoMissing bool // roll back if the primary has not been prewritten
		Force       bool // roll back even if the lock has not expired
	}
	scanLocks struct{ SafePoint TS }
	collect   struct{ SafePoint TS }
)

// The replies.
type (
	timestamp struct{ TS TS }
	value     struct{ Writer TS } // 0 if the key has no value
	locked    struct{ Lock Lock }
	lockList  struct{ Locks []Lock }
	decided   struct{ At TS } // the commit timestamp, or 0 after a rollback
	undecided struct{ IsPushed bool }
	done      struct{}
	refused   struct{} // there is a conflict, or the transaction is rolled back
	tooEarly  struct{} // the commit timestamp is below the minimum of the lock
	tooOld    struct{} // the transaction has started before the safe point
)
