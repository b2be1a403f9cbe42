package machine

import "github.com/caulk-go/caulk/internal/values/patch"

// Whole is [Persistent.Encode] as a patch of an empty source, which copies no string of the state. Later updates do not change it.
func (p *Persistent) Whole() *patch.Patch { return p.tracker.Whole() }
