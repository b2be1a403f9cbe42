package group

// Hurry shortens the time after which the current attempt gives up on a silent process.
func (h *Host) Hurry() {
	if m := h.link.member.Load(); m != nil {
		m.hurry()
	}
}
