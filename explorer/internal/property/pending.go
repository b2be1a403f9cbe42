package property

// IsKnownViolated is Violated with the results of the growing level.
func (p *Property) IsKnownViolated() bool {
	pending := Property{Property: p.Property, Nearest: p.growing}
	isNewlyViolated := p.Nearest == nil && pending.Violated()
	return p.Violated() || isNewlyViolated
}
