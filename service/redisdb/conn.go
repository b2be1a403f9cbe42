package redisdb

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/service/redisdb/internal/engine"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// process is what the connections of one process share.
type process struct {
	// scripts has the source for each SHA-1. In the server's data, it would make the first use of each script
	// two calls, and several times as many states.
	scripts sync.Map
	named   atomic.Int64 // the number of connections that have a name
}

// conn is the server's end of a connection. Its state is memory of the process, and each request carries
// what it needs of it. So the data has nothing to forget when a connection ends, except for a subscription.
type conn struct {
	db       *DB
	process  *process
	name     string // empty until a pipeline needs it
	protocol int
	selected int
	watches  map[engine.Name]int

	subscription *subscription // or nil

	inMulti bool
	queued  [][]string
	aborted bool // a command could not be queued
}

// slot is the place of one reply. The connection knows it at once, or the server answers a request.
type slot struct {
	reply   resp.Value
	request *request
}

// serve answers the complete commands in a buffer.
func (c *conn) serve(ctx context.Context, in, out *bytes.Buffer) error {
	var slots []slot
	for {
		args, err := nextCommand(in)
		if errors.Is(err, resp.ErrIncomplete) {
			return c.finish(ctx, slots, out)
		}
		if err != nil {
			return c.db.refuse(ctx, "the client does not send commands in the Redis protocol: turn off TLS")
		}
		if c.subscription != nil || engine.IsSubscription(args[0]) && !c.inMulti {
			err = c.answer(ctx, slots, out)
			if err == nil {
				err = c.subscribed(ctx, args, out)
			}
			if err != nil {
				return err
			}
			slots = nil
			continue
		}
		s := c.accept(args)
		if s.request == nil || !s.request.standsAlone() {
			slots = append(slots, s)
			continue
		}
		err = c.answer(ctx, slots, out)
		if err != nil {
			return err
		}
		return c.answer(ctx, []slot{s}, out)
	}
}

// finish answers the last commands that have arrived, and then pushes messages.
func (c *conn) finish(ctx context.Context, slots []slot, out *bytes.Buffer) error {
	if c.subscription != nil {
		return c.subscription.push(ctx, out)
	}
	return c.answer(ctx, slots, out)
}

func nextCommand(in *bytes.Buffer) ([]string, error) {
	v, rest, err := resp.Parse(in.Bytes())
	if err != nil {
		return nil, err
	}
	if v.Kind != resp.Array || len(v.Items) == 0 {
		return nil, resp.ErrSyntax
	}
	in.Next(in.Len() - len(rest))
	args := v.Texts()
	args[0] = strings.ToUpper(args[0])
	return args, nil
}

// answer sends the requests of some slots, and writes the replies of all.
func (c *conn) answer(ctx context.Context, slots []slot, out *bytes.Buffer) error {
	var requests pipeline
	for _, s := range slots {
		if s.request != nil {
			requests = append(requests, *s.request)
		}
	}
	writeKnown := func() {
		for len(slots) > 0 && slots[0].request == nil {
			out.Write(slots[0].reply.Append(out.AvailableBuffer()))
			slots = slots[1:]
		}
	}
	writeKnown()
	err := c.send(ctx, requests, func(reply resp.Value) {
		slots[0] = slot{reply: reply}
		writeKnown()
	})
	if errors.Is(err, errBreaksOff) {
		out.Truncate(out.Len() / 2) // the client has got what was in it before the last call
		return io.EOF
	}
	return err
}

// accept handles a command as far as no other client can notice.
func (c *conn) accept(args []string) slot {
	args = c.resolveScript(args)
	switch name := args[0]; {
	case name == "MULTI" && c.inMulti:
		return slot{reply: resp.Errorf("ERR MULTI calls can not be nested")}
	case name == "WATCH" && c.inMulti:
		return slot{reply: resp.Errorf("ERR WATCH inside MULTI is not allowed")}
	case (name == "EXEC" || name == "DISCARD") && !c.inMulti:
		return slot{reply: resp.Errorf("ERR %s without MULTI", name)}
	case name == "EXEC" || name == "DISCARD":
		return c.endMulti(name)
	case c.inMulti:
		return slot{reply: c.queue(args)}
	}
	reply, isLocal := c.local(args)
	if isLocal {
		return slot{reply: reply}
	}
	return slot{request: &request{Commands: [][]string{args}, DB: c.selected, Protocol: c.protocol}}
}

// resolveScript turns EVALSHA into EVAL if the process knows the script.
func (c *conn) resolveScript(args []string) []string {
	if len(args) < 2 {
		return args
	}
	switch args[0] {
	case "EVAL", "EVAL_RO":
		c.load(args[1])
	case "EVALSHA", "EVALSHA_RO":
		source, known := c.process.scripts.Load(strings.ToLower(args[1]))
		if !known {
			return append([]string{"EVALSHA"}, args[1:]...)
		}
		return append([]string{strings.Replace(args[0], "SHA", "", 1), source.(string)}, args[2:]...)
	}
	return args
}

func (c *conn) load(source string) resp.Value {
	reply := c.db.shared.engine.Compile(source)
	if reply.Kind != resp.Error {
		c.process.scripts.Store(reply.Text, source)
	}
	return reply
}

func (c *conn) queue(args []string) resp.Value {
	failure, _ := engine.Check(args) // EXEC refuses a command that is not supported
	if failure.Kind == resp.Error {
		c.aborted = true
		return failure
	}
	c.queued = append(c.queued, args)
	return resp.Value{Kind: resp.Status, Text: "QUEUED"}
}

func (c *conn) endMulti(name string) slot {
	s := slot{request: &request{Commands: c.queued, Multi: true, Watches: c.watches, DB: c.selected, Protocol: c.protocol}}
	if name == "DISCARD" {
		s = slot{reply: resp.OK()}
	} else if c.aborted {
		s = slot{reply: resp.Errorf("EXECABORT Transaction discarded because of previous errors.")}
	}
	c.inMulti = false
	c.aborted = false
	c.queued = nil
	c.watches = nil
	return s
}

// local answers a command that does not concern the data.
func (c *conn) local(args []string) (reply resp.Value, isLocal bool) {
	var second string
	if len(args) > 1 && args[0] != "EVAL" {
		second = strings.ToUpper(args[1])
	}
	switch name := args[0]; {
	case name == "MULTI":
		c.inMulti = true
	case name == "WATCH" && len(args) == 1:
		return resp.Errorf("ERR wrong number of arguments for 'watch' command"), true
	case name == "UNWATCH":
		c.watches = nil
	case name == "HELLO":
		return c.hello(second), true
	case name == "SELECT":
		const databases = 16
		n, err := strconv.Atoi(second)
		if err != nil || n < 0 || n >= databases {
			return resp.Errorf("ERR DB index is out of range"), true
		}
		c.selected = n
	case name == "PING" && len(args) == 1:
		return resp.Value{Kind: resp.Status, Text: "PONG"}, true
	case name == "EVALSHA":
		return engine.NoScript(), true
	case name == "SCRIPT" && second == "LOAD" && len(args) == 3:
		return c.load(args[2]), true
	case name == "SCRIPT" && second == "EXISTS":
		return c.scriptsExist(args[2:]), true
	case name == "CLIENT" && second == "MAINT_NOTIFICATIONS": // go-redis asks each server for this feature of Redis Enterprise
		return resp.Errorf("ERR unknown subcommand '%s'. Try CLIENT HELP.", args[1]), true
	case name == "CLIENT" && (second == "SETNAME" || second == "SETINFO"), name == "AUTH", name == "QUIT":
	default:
		return reply, false
	}
	return resp.OK(), true
}

func (c *conn) hello(version string) resp.Value {
	if !slices.Contains([]string{"", "2", "3"}, version) {
		return resp.Errorf("NOPROTO unsupported protocol version")
	}
	if version != "" {
		c.protocol, _ = strconv.Atoi(version)
	}
	reply := resp.Strings("server", "redis", "version", "7.0.0", "mode", "standalone", "role", "master", "proto")
	reply.Items = append(reply.Items, resp.Int(int64(c.protocol)))
	if c.protocol == 3 {
		reply.Kind = resp.Map
	}
	return reply
}

func (c *conn) scriptsExist(names []string) resp.Value {
	reply := resp.List()
	for _, name := range names {
		exists := resp.Int(0)
		_, known := c.process.scripts.Load(strings.ToLower(name))
		if known {
			exists = resp.Int(1)
		}
		reply.Items = append(reply.Items, exists)
	}
	return reply
}

// watch records the versions that WATCH has seen. For a key that is watched already, the first counts.
func (c *conn) watch(versions map[engine.Name]int) {
	maps.Copy(versions, c.watches)
	c.watches = versions
}
