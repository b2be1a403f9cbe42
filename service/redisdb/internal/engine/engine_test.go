package engine

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
	"github.com/caulk-go/caulk/service/redisdb/internal/script"
)

// session runs commands on new data, at a time that the test sets.
type session struct {
	engine    *Engine
	data      *Data
	now       int64
	readClock bool
}

func newSession() *session { return &session{engine: New(), data: newData(), now: 1_000_000} }

func (s *session) call(args ...string) resp.Value {
	s.data.Expire(func() int64 { return s.now })
	s.readClock = false
	reply, err := s.engine.Run(s.data, Request{Commands: [][]string{args}, Protocol: 2}, func() int64 {
		s.readClock = true
		return s.now
	})
	if err != nil {
		return resp.Errorf("refused: %v", err)
	}
	return reply
}

func TestScripts(t *testing.T)      { testScripts(t, newSession().call) }
func TestScriptsAgree(t *testing.T) { testScripts(t, startServer(t)()) }

func testScripts(t *testing.T, call client) {
	text, err := os.ReadFile("testdata/scripts.lua")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		source, want, found := strings.Cut(strings.TrimSpace(line), " --> ")
		if !found {
			continue
		}
		call("FLUSHDB")
		call("SET", "k", "7")
		reply := call("EVAL", source, "1", "k", "a", "1.5")
		got := strings.Replace(reply.String(), script.SHA(source), "SHA", 1)
		if got != want && (reply.Kind != resp.Error || !strings.HasPrefix(got, want+" ")) {
			t.Errorf("%s\ngives %s, want %s", source, got, want)
		}
	}
}

// The comparison with redis-server cannot see milliseconds.
func TestTime(t *testing.T) {
	s := newSession()
	for _, step := range []struct {
		after         int64
		command, want string
		readsClock    bool
	}{
		{0, "SET k v NX PX 1500", "OK", true},
		{0, "SET k w NX PX 1500", "nil", false},
		{0, "TTL k", "2", true},
		{1, "TTL k", "1", true},
		{0, "PEXPIRETIME k", "1001500", false},
		{1499, "PTTL k", "0", true},
		{0, "SET k w KEEPTTL", "OK", false},
		{0, "GET k", "w", false},
		{1, "TTL k", "-2", false},
		{0, "EXPIRE k 1", "0", false},
		{0, "TIME", "[1001 501000]", true},
		{0, "XADD s * a 1", "1001501-0", true},
		{0, "XADD s * a 2", "1001501-1", true},
		{0, "XGROUP CREATE s g 1001501-0", "OK", false},
		{0, "XREADGROUP GROUP g c STREAMS s >", "[[s [[1001501-1 [a 2]]]]]", true},
		{0, "XREADGROUP GROUP g c STREAMS s >", "nil", false},
		{99, "XAUTOCLAIM s g d 100 0 JUSTID", "[0-0 [] []]", true},
		{1, "XAUTOCLAIM s g d 100 0 JUSTID", "[0-0 [1001501-1] []]", true},
		{5, "XPENDING s g - + 1", "[[1001501-1 d 5 1]]", true},
		{0, "XINFO CONSUMERS s g", "[[name c pending 0 idle 105] [name d pending 1 idle 5]]", true},
		{0, "XREADGROUP GROUP g c STREAMS s 0", "[[s []]]", false},
		{0, "XINFO CONSUMERS s g", "error: refused: XINFO CONSUMERS is not supported after the consumer c has asked for its pending entries and got none", false},
	} {
		s.now += step.after
		got := s.call(strings.Fields(step.command)...).String()
		if got != step.want || s.readClock != step.readsClock {
			t.Errorf("%s: %s, want %s; it reads the clock: %v", step.command, got, step.want, s.readClock)
		}
	}
}

func TestEqualContentsAreEqualData(t *testing.T) {
	run := func(commands string) *Data {
		s := newSession()
		for command := range strings.SplitSeq(commands, ";") {
			s.call(strings.Fields(command)...)
		}
		return s.data
	}
	a := run("SADD s a b; HSET h a 1 b 2; ZADD z 1 a 2 b; XGROUP CREATE x g 0 MKSTREAM")
	b := run("XGROUP CREATE x f 0 MKSTREAM; XGROUP CREATE x g 0; XGROUP DESTROY x f; ZADD z 2.0 b 1 a; HSET h b 2 a 1; SADD s b c a; SREM s c")
	if !reflect.DeepEqual(a, b) || len(a.Keys) != 4 {
		t.Errorf("%v differs from %v", a, b)
	}
}

func TestRefusals(t *testing.T) {
	s := newSession()
	for _, command := range []string{
		"OBJECT FREQ k", "MEMORY STATS", "XINFO HELP", "XINFO STREAM s FULL", "SCAN 17", "COPY a b DB 1", "ZADD z 1 a 2 a", "SET k v EX 99999999999", "XADD s MAXLEN ~ 0 * a 1",
		"XGROUP CREATE s g 0 ENTRIESREAD 1", "EVAL return(math.random()) 0", "EVAL redis.setresp(3) 0", "EVAL return{double=1} 0",
		"EVAL pcall(function()return(struct)end) 0", "EVAL #!lua 0", "EVAL return({goto=1}) 0", "EVAL return(function(...)return(arg)end)() 0", "ZADD z 0x10 a",
	} {
		reply := s.call(strings.Fields(command)...)
		if !strings.HasPrefix(reply.Text, "refused: ") {
			t.Errorf("%s: %v", command, reply)
		}
	}
}
