// Package script runs Lua scripts as Redis 7.0 does: it adds Redis's libraries to package lua, and converts the replies.
//
// It takes the place of the Lua in miniredis, whose commands would bypass the engine's corrections.
package script

import (
	"crypto/sha1"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/lua"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// Script is a compiled script.
type Script struct {
	chunk *lua.Chunk
	sha   string
}

// SHA returns the name under which Redis keeps a script.
func SHA(source string) string { return fmt.Sprintf("%x", sha1.Sum([]byte(source))) }

// Compile returns an error if the source is not Lua.
func Compile(source string) (*Script, error) {
	chunk, err := lua.Parse(source)
	return &Script{chunk, SHA(source)}, err
}

// Server executes a command of a script, in version 2 of the protocol. An error ends the script.
type Server func(command []string) (resp.Value, error)

// host is the environment of one run.
type host struct {
	*lua.Machine
	server Server
}

// Run returns the reply of a script in a version of the protocol. It returns an error if the server
// does, or if the script uses something that is not supported.
func (s *Script) Run(keys, args []string, protocol int, server Server) (resp.Value, error) {
	h := host{lua.New(), server}
	h.openLibraries()
	h.Globals.Set("KEYS", h.toLua(resp.Strings(keys...)))
	h.Globals.Set("ARGV", h.toLua(resp.Strings(args...)))
	results, err := h.Run(s.chunk)
	if failure, ok := errors.AsType[*lua.Error](err); ok {
		return s.errorReply(failure)
	}
	if err != nil {
		return resp.Value{}, err
	}
	return toReply(append(results, nil)[0], protocol, 0)
}

func (s *Script) errorReply(failure *lua.Error) (resp.Value, error) {
	var text string
	if t, ok := failure.Value.(*lua.Table); ok {
		text, ok = lua.ToString(t.Get("err"))
		if !ok {
			return resp.Value{}, errors.New("a script that raises a table without the field err is not supported")
		}
	} else {
		text = fmt.Sprint("ERR ", lua.New().Describe(failure.Value))
	}
	return resp.Errorf("%s script: %s, on @%s:%d.", text, s.sha, lua.ChunkName, failure.Line), nil
}

var origin = regexp.MustCompile(` script: [0-9a-f]{40}, on @` + lua.ChunkName + `:\d+\.`)

// WithoutOrigin removes from a text what Redis appends to the errors that scripts raise.
func WithoutOrigin(text string) string { return origin.ReplaceAllString(text, "") }

// send is redis.pcall.
func (h host) send(args []lua.Value) resp.Value {
	var command []string
	for _, arg := range args {
		switch arg := arg.(type) {
		case string:
			command = append(command, arg)
		case float64:
			command = append(command, lua.FormatNumber(arg, 17))
		default:
			return resp.Errorf("ERR Lua redis lib command arguments must be strings or integers")
		}
	}
	if len(command) == 0 {
		return resp.Errorf("ERR Please specify at least one argument for this redis lib call")
	}
	command[0] = strings.ToUpper(command[0])
	reply, err := h.server(command)
	if err != nil {
		h.Refuse(err)
	}
	return reply
}

func (h host) toLua(v resp.Value) lua.Value {
	switch {
	case v.Nil:
		return false
	case v.Kind == resp.Integer:
		return float64(v.Int())
	case v.Kind == resp.Bulk:
		return v.Text
	case v.Kind == resp.Status:
		return h.record("ok", v.Text)
	case v.Kind == resp.Error:
		return h.record("err", v.Text)
	}
	var items []lua.Value
	for _, item := range v.Items {
		items = append(items, h.toLua(item))
	}
	return h.NewList(items...)
}

func (h host) record(field, text string) *lua.Table {
	t := h.NewTable()
	t.Set(field, text)
	return t
}

// maxDepth limits the nesting of tables, which can be cyclic.
const maxDepth = 1000

func toReply(v lua.Value, protocol, depth int) (resp.Value, error) {
	switch v := v.(type) {
	case string:
		return resp.String(v), nil
	case float64:
		return resp.Int(lua.Truncate(v)), nil
	case bool:
		if v {
			return resp.Int(1), nil
		}
	case *lua.Table:
		return tableToReply(v, protocol, depth)
	}
	return resp.Nil(resp.Bulk, protocol), nil
}

func tableToReply(t *lua.Table, protocol, depth int) (resp.Value, error) {
	if text, ok := t.Get("err").(string); ok {
		return resp.Errorf("%s", text), nil
	}
	if text, ok := t.Get("ok").(string); ok {
		status := resp.Errorf("%s", text)
		status.Kind = resp.Status
		return status, nil
	}
	for _, field := range []string{"double", "big_number", "verbatim_string", "map", "set"} {
		if t.Get(field) != nil {
			return resp.Value{}, fmt.Errorf("a script that returns {%s=...} is not supported", field)
		}
	}
	if depth > maxDepth {
		return resp.Value{}, errors.New("a script returns a table that contains itself")
	}
	list := resp.List()
	for i := 1; t.At(i) != nil; i++ {
		item, err := toReply(t.At(i), protocol, depth+1)
		if err != nil {
			return resp.Value{}, err
		}
		list.Items = append(list.Items, item)
	}
	return list, nil
}
