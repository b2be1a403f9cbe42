package model

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/agent/audit"
)

// This file implements audit.Agent for all kinds of nodes.

func (n *node) AgentType() reflect.Type { return reflect.TypeOf(n.agent) }

func (n *node) IgnoredActions() string {
	t := reflect.TypeOf(n.agent)
	if t == nil {
		return ""
	}
	if _, hasActions := t.MethodByName("Actions"); hasActions {
		return ""
	}
	if t.Kind() != reflect.Pointer {
		t = reflect.PointerTo(t) // it has the methods of both
	}
	wanted := takes(t).returns(reflect.SliceOf(n.types.action))
	for m := range t.Methods() {
		if m.Type == wanted {
			return m.Name
		}
	}
	return ""
}

func (n named) AgentType() reflect.Type    { return audit.AgentType(n.Node) }
func (n named) IgnoredActions() string     { return audit.IgnoredActions(n.Node) }
func (n choosing) AgentType() reflect.Type { return audit.AgentType(n.Node) }
func (n choosing) IgnoredActions() string  { return audit.IgnoredActions(n.Node) }
func (n named) IgnoredNotices() string     { return audit.IgnoredNotices(n.Node) }
func (n choosing) IgnoredNotices() string  { return audit.IgnoredNotices(n.Node) }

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
