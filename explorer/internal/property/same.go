package property

import "github.com/caulk-go/caulk/model"

// IsSameState is for model.EachChange.
func (v provingView) IsSameState(id model.ID, a, b any) bool { return v.e.caller.IsSameState(id, a, b) }
