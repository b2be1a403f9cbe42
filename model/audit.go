package model

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/agent/audit"
)

// This file implements audit.Agent for all kinds of nodes.

func (n *node) AgentType() reflect.Type { return reflect.TypeOf(n.agent) }

func (n *node) Misspelt() audit.Misspelling {
	t := reflect.TypeOf(n.agent)
	if t == nil {
		return audit.Misspelling{}
	}
	both := t // it has the methods of the pointer and of the value
	if t.Kind() != reflect.Pointer {
		both = reflect.PointerTo(t)
	}
	for _, o := range n.types.methods() {
		// These add moves, and no ordinary helper has their signatures.
		addsMoves := o.name == "Actions" || n.Persists() && (o.name == "Writes" || o.name == "PowerFailure")
		if _, has := t.MethodByName(o.name); has || !addsMoves {
			continue
		}
		for m := range both.Methods() {
			if withoutReceiver := reflect.Zero(both).Method(m.Index).Type(); withoutReceiver == o.wanted {
				return audit.Misspelling{Wanted: o.name, Found: m.Name}
			}
		}
	}
	return audit.Misspelling{}
}

func (n named) AgentType() reflect.Type        { return audit.AgentType(n.Node) }
func (n named) Misspelt() audit.Misspelling    { return audit.Misspelt(n.Node) }
func (n choosing) AgentType() reflect.Type     { return audit.AgentType(n.Node) }
func (n choosing) Misspelt() audit.Misspelling { return audit.Misspelt(n.Node) }
func (n named) IgnoredNotices() string         { return audit.IgnoredNotices(n.Node) }
func (n choosing) IgnoredNotices() string      { return audit.IgnoredNotices(n.Node) }

func (n *node) Values() []any    { return []any{n.agent} }
func (n named) Values() []any    { return audit.Values(n.Node) }
func (n choosing) Values() []any { return audit.Values(n.Node) }

func (n *node) WithValues(next func() any) any { return n.of(next()) }
func (n named) WithValues(next func() any) any { return named{audit.WithValues(n.Node, next), n.role} }

func (n choosing) WithValues(next func() any) any {
	for range n.Values() {
		next()
	}
	return n
}
