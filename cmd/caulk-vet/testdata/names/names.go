package names

import "github.com/caulk-go/caulk/model"

type (
	message = model.Message[string]
	actions = []model.Action[int, string]
)

type base struct{}

func (base) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, nil }
func (base) Receive(s int, _ message) (int, []message)        { return s, nil }

type misspelt struct{ base }

func (misspelt) Action() actions           { return nil }  // want `note: caulk never calls the method Action of the agent misspelt: did you mean Actions\?`
func (misspelt) Persistent(s int) int      { return s }    // want `did you mean Persist\?`
func (*misspelt) IsHalted(int) bool        { return true } // want `did you mean Halted\?`
func (misspelt) accepts(int, message) bool { return true } // want `did you mean Accepts\?`

type generic[S any] struct{}

func (generic[S]) Fresh(model.ID, []model.ID, int) (s S, _ []message) { return s, nil }
func (generic[S]) Receive(s S, _ message) (S, []message)              { return s, nil }
func (generic[T]) Halt(T) bool                                        { return true } // want `did you mean Halted\?`

type correct struct{ base }

func (c correct) Actions() actions { return c.Action() }
func (correct) Action() actions    { return nil }  // the agent has Actions, too
func (correct) Halt(string) bool   { return true } // another signature
func (correct) IsLeader(int) bool  { return true } // another name
func (correct) persist(s int) int  { return s }    // a helper
func (c correct) Next(s int) int   { return c.persist(s) }

type noAgent struct{}

func (noAgent) Action() actions { return nil }
