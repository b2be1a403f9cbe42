package twophase

import "github.com/caulk-go/caulk/model"

// Message is a message between a manager and the transaction manager.
type Message = model.Message[Body]

// Body is the content of a message: Prepared, Commit or Abort.
type Body interface{ body() }

// The messages.
type (
	Prepared struct{} // from a manager: it is prepared to commit
	Commit   struct{} // from the transaction manager: all are prepared
	Abort    struct{} // from the transaction manager: it has aborted
)

func (Prepared) body() {}
func (Commit) body()   {}
func (Abort) body()    {}
