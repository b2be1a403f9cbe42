package twophase

import "github.com/caulk-go/caulk/model"

// Manager is the state of a resource manager.
type Manager int

// The states of a resource manager.
const (
	Working Manager = iota
	ReadyToCommit
	Committed
	Aborted
)

func (s Manager) String() string {
	return [...]string{"Working", "ReadyToCommit", "Committed", "Aborted"}[s]
}

// manager is a resource manager: it prepares or aborts on its own, and obeys
// the transaction manager.
type manager struct{ tm model.ID }

func (manager) Fresh(model.ID, []model.ID, int) (Manager, []Message) { return Working, nil }

func (r manager) Actions() []model.Action[Manager, Body] {
	return []model.Action[Manager, Body]{
		{Name: "prepare", Kind: model.Step, Do: r.prepare},
		{Name: "abort", Kind: model.Input, Do: r.abort},
	}
}

// prepare prepares to commit. From now on, the transaction manager decides.
func (r manager) prepare(s Manager) (Manager, []Message, bool) {
	return ReadyToCommit, []Message{{To: r.tm, Body: Prepared{}}}, s == Working
}

// abort aborts without sending a message.
func (r manager) abort(s Manager) (Manager, []Message, bool) {
	return Aborted, nil, s == Working
}

// Receive applies the decision in any state. It need not check for a Commit after an
// abort, because the algorithm excludes this.
func (r manager) Receive(s Manager, m Message) (Manager, []Message) {
	switch m.Body.(type) {
	case Commit:
		return Committed, nil
	case Abort:
		return Aborted, nil
	}
	return s, nil
}

// Label is the letter of the state: W P C A.
func (manager) Label(s Manager) string { return "WPCA"[s : s+1] }
