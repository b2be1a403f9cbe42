package canonical

import "slices"

// SchemaWithin is [Codec.Schema], but [Codec.Convert] skips the fields that the type of another codec lacks. It looks into
// structs, but not into other containers.
func (c *Codec) SchemaWithin(other *Codec) *Schema {
	s := c.Schema()
	s.restrict(0, other.plan)
	return s
}

// restrict discards the fields of a shape that a plan lacks. Other fields can have the same shapes, so it copies those that it changes.
func (s *Schema) restrict(index int, p *plan) {
	fields := slices.Clone(s.Shapes[index].Fields)
	for i, f := range fields {
		at := slices.IndexFunc(p.fields, func(g field) bool { return g.name == f.Name })
		if at < 0 {
			fields[i].Name = discarded
			continue
		}
		fields[i].Shape = len(s.Shapes)
		s.Shapes = append(s.Shapes, s.Shapes[f.Shape])
		s.restrict(fields[i].Shape, p.fields[at].plan)
	}
	s.Shapes[index].Fields = fields
}
