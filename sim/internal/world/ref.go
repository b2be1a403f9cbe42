package world

// Ref lets other packages of sim reach the World behind a sim.World, which embeds it. Users cannot, because its method is
// not exported.
type Ref struct{ w *World }

// RefTo returns the Ref of a World.
func RefTo(w *World) Ref { return Ref{w} }

func (r Ref) target() *World { return r.w }

// Behind returns the World of a value that embeds a Ref.
func Behind(outer interface{ target() *World }) *World { return outer.target() }
