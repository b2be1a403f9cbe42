package process

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
)

// OpenSession adds a session to the status of the calling process, and returns a function that removes it. end
// returns the request that ends the session with a name.
func (h *Host) OpenSession(ctx context.Context, end func(name string) *fake.Request) (remove func()) {
	o := h.ownerOf(ctx)
	if o == nil {
		h.Refuse(errOutside(end(""), bubble.Line()))
		return func() {}
	}
	p := o.p
	h.mu.Lock()
	defer h.mu.Unlock()
	h.habits.Identity = true
	// Jobs that wake up at the same instant run in any order, so neither the name nor the status may show it.
	p.sessions[o.job]++
	r := end(fmt.Sprintf("%s%d.%d", Name(p.boot.Job, p.boot.Life), o.job+1, p.sessions[o.job]))
	c := p.catalog.call(Call{Operation: p.operation(r), Job: Background})
	p.status.Sessions = append(p.status.Sessions, c)
	slices.SortFunc(p.status.Sessions, func(a, b *Call) int { return cmp.Compare(a.Session, b.Session) })
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		p.status.Sessions = slices.DeleteFunc(p.status.Sessions, func(other *Call) bool { return other == c })
		p.clock.wakeUp()
	}
}
