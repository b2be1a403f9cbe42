package redisdb_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// client is the smallest Redis client. Real ones are in examples/clients: a requirement of this module
// would change their versions in the modules of its users.
type client struct {
	dial func(context.Context, string, string) (net.Conn, error)
	conn net.Conn
}

// do sends commands that are separated by semicolons as a pipeline, and returns their replies likewise.
func (c *client) do(commands string) (string, error) {
	if c.conn == nil {
		conn, err := c.dial(context.Background(), "", "")
		if err != nil {
			return "", err
		}
		c.conn = conn
	}
	var sent, received []byte
	for command := range strings.SplitSeq(commands, ";") {
		sent = resp.Strings(strings.Fields(command)...).Append(sent)
	}
	c.conn.Write(sent)
	var replies []string
	for chunk := make([]byte, 512); len(replies) <= strings.Count(commands, ";"); {
		reply, rest, err := resp.Parse(received)
		if err == nil {
			replies = append(replies, reply.String())
			received = rest
			continue
		}
		n, err := c.conn.Read(chunk)
		if err != nil {
			c.conn.Close()
			c.conn = nil
			return "", err
		}
		received = append(received, chunk[:n]...)
	}
	return strings.Join(replies, "; "), nil
}

type job = service.Job[*client]

// sends returns a job whose response is the replies to its last commands.
func sends(name string, pipelines ...string) job {
	return job{Name: name, NoRetry: true, Do: func(ctx context.Context, c *client) error {
		for _, commands := range pipelines {
			replies, err := c.do(commands)
			if err != nil {
				return err
			}
			service.Respond(ctx, replies)
		}
		return nil
	}}
}

func newTest(db *redisdb.DB, faults service.Faults, jobs ...job) service.Test[*client] {
	return service.Test[*client]{
		New:   func(t testing.TB) *client { return &client{dial: db.Dialer(t)} },
		Fakes: []service.AnyFake{db}, Faults: &faults, Jobs: jobs,
	}
}

// wantOutcomes checks that a function of the state has exactly these values at the end.
func wantOutcomes(t *testing.T, test service.Test[*client], outcome func(model.View) string, want ...string) {
	t.Helper()
	test.Properties = []model.Property{model.AtEnd("expected", func(v model.View) error {
		if !slices.Contains(want, outcome(v)) {
			return fmt.Errorf("the outcome is %q", outcome(v))
		}
		return nil
	})}
	service.Check(t, test)
	for _, w := range want {
		test.Properties = []model.Property{model.AtEnd("never", func(v model.View) error {
			if outcome(v) == w {
				return errors.New("found")
			}
			return nil
		})}
		r, _ := service.Explore(t, test)
		if r.Violation == nil || r.Violation.Property != "never" {
			t.Errorf("the outcome is never %q", w)
		}
	}
}

func responseOf(job string) func(model.View) string {
	return func(v model.View) string { return fmt.Sprint(service.ResultOf(v, job).Response) }
}

func reply(db *redisdb.DB, command string) func(model.View) string {
	return func(v model.View) string { return db.Query(v, strings.Fields(command)...).String() }
}

var (
	noFaults = service.Faults{}
	timeout  = service.Faults{Timeouts: 1}
	crash    = service.Faults{Crashes: 1}
)

func TestAtomicity(t *testing.T) {
	const script = "EVAL redis.call('incr','n')redis.call('incr','n') 0"
	for commands, want := range map[string][]string{
		"INCR n; INCR n":              {"nil", "1", "2"},
		"MULTI; INCR n; INCR n; EXEC": {"nil", "2"},
		script:                        {"nil", "2"},
	} {
		db := redisdb.New("redis")
		wantOutcomes(t, newTest(db, noFaults, sends("writer", commands), sends("reader", "GET n")), responseOf("reader"), want...)
	}
}

func TestEqualPipelinesStayApart(t *testing.T) {
	db := redisdb.New("redis")
	both := sends("job", "INCR n; INCR n")
	both.Times = 2
	wantOutcomes(t, newTest(db, noFaults, both), responseOf("job #1"), "1; 2", "1; 3", "1; 4", "2; 3", "2; 4", "3; 4")
}

func TestPipelineArrivesLate(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, timeout, job{Name: "job", NoRetry: true, Do: func(_ context.Context, c *client) error {
		replies, err := c.do("APPEND log a; APPEND log b")
		if err != nil || strings.HasPrefix(replies, "error") {
			_, err = c.do("APPEND log X")
		}
		return err
	}})
	test.Assume.OutageCalls = 1 // the X arrives
	wantOutcomes(t, test, reply(db, "GET log"), "ab", "abX", "aXb", "Xab", "aX", "Xa", "X")
}

func TestWatch(t *testing.T) {
	const aborted, done = "OK; QUEUED; nil", "OK; QUEUED; [1]"
	for other, want := range map[string][]string{
		"HSET h a 1":             {done, aborted},
		"HDEL h a":               {done, aborted},
		"HDEL h a; HSET h a 1":   {done, aborted},
		"HDEL h missing":         {done},
		"SELECT 1; HSET h a 1":   {done},
		"WATCH h; HSET other a ": {done},
	} {
		db := redisdb.New("redis", "HSET h a 1")
		test := newTest(db, noFaults, sends("job", "WATCH h", "WATCH h", "MULTI; INCR n; EXEC"), sends("other", other))
		wantOutcomes(t, test, responseOf("job"), want...)
	}
	db := redisdb.New("redis", "SET k 1 EX 5")
	test := newTest(db, timeout, sends("job", "WATCH k; MULTI; INCR n; EXEC"))
	test.Bounds.RareFaults = true
	wantOutcomes(t, test, responseOf("job"), "OK; "+done, "OK; "+aborted, "<nil>",
		"OK; "+discarded(loading), "OK; "+discarded(readOnly))
}

func TestKeysExpireByTheClock(t *testing.T) {
	for pause, want := range map[time.Duration]string{2 * time.Second: "3000; 3; 1", 5 * time.Second: "0; 0; 1", 5001 * time.Millisecond: "-2; -2; 0"} {
		db := redisdb.New("redis")
		test := newTest(db, noFaults, job{Name: "job", Do: func(ctx context.Context, c *client) error {
			c.do("SET k v EX 5")
			time.Sleep(pause - time.Millisecond/2) // time stops at the next whole millisecond
			replies, err := c.do("PTTL k; TTL k; EXISTS k")
			service.Respond(ctx, replies)
			return err
		}})
		wantOutcomes(t, test, func(v model.View) string { return responseOf("job")(v) + reply(db, "KEYS *")(v) }, want+"[]")
	}
}

func TestBlocking(t *testing.T) {
	after := func(d time.Duration, commands string) job {
		return job{Name: "producer", NoRetry: true, Do: func(_ context.Context, c *client) error {
			time.Sleep(d)
			_, err := c.do(commands)
			return err
		}}
	}
	for _, c := range []struct {
		consumer string
		producer job
		want     []string
	}{
		{"BLPOP l 0", after(time.Hour, "RPUSH l a"), []string{"[l a]"}},
		{"BLPOP l 5", after(4*time.Second, "RPUSH l a"), []string{"[l a]"}},
		{"BLPOP l 5", after(6*time.Second, "RPUSH l a"), []string{"nil"}},
		{"BLMOVE l m LEFT LEFT 5; LLEN m", after(time.Second, "RPUSH l a"), []string{"a; 1"}},
		{"XREAD BLOCK 5000 STREAMS s $", after(time.Second, "XADD s 2-0 b 2"), []string{"[[s [[2-0 [b 2]]]]]"}},
		{"XREADGROUP GROUP g c BLOCK 0 STREAMS s >", after(time.Second, "XADD s * b 2"), []string{"[[s [[946684801001-0 [b 2]]]]]"}},
	} {
		db := redisdb.New("redis", "XADD s 1-0 a 1", "XGROUP CREATE s g $")
		wantOutcomes(t, newTest(db, noFaults, sends("consumer", c.consumer), c.producer), responseOf("consumer"), c.want...)
	}

	// A pop whose time is up takes nothing later. That of a crashed client can.
	db := redisdb.New("redis")
	wantOutcomes(t, newTest(db, noFaults, sends("consumer", "BLPOP l 5"), after(time.Minute, "RPUSH l a")), reply(db, "LLEN l"), "1")
	pushed := func(v model.View) string {
		return fmt.Sprint(service.ResultOf(v, "producer").OK(), " ", reply(db, "LLEN l")(v))
	}
	test := newTest(db, crash, sends("consumer", "BLPOP l 5"), after(time.Minute, "RPUSH l a"))
	wantOutcomes(t, test, pushed, "true 1", "true 0", "false 1", "false 0")
}

func TestOutsideOfASearch(t *testing.T) {
	db := redisdb.New("redis", "SET greeting 'good day'")
	c := &client{dial: db.Dialer(t)}
	const sha = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"
	for _, step := range [][2]string{
		{"GET greeting", `"good day"`},
		{"EVALSHA " + sha + " 0", "error: NOSCRIPT No matching script. Please use EVAL."},
		{"MULTI; GET; INCR n; EXEC; GET n", "OK; error: ERR wrong number of arguments for 'get' command; QUEUED; " +
			"error: EXECABORT Transaction discarded because of previous errors.; nil"},
		{"MULTI; INCR greeting; INCR n; EXEC", "OK; QUEUED; QUEUED; [error: ERR value is not an integer or out of range 1]"},
		{"MULTI; INCR n; DISCARD; EXEC; GET n", "OK; QUEUED; OK; error: ERR EXEC without MULTI; 1"},
		{"MULTI; EXEC; WATCH", "OK; []; error: ERR wrong number of arguments for 'watch' command"},
		{"SELECT 1; GET n; SELECT 16", "OK; nil; error: ERR DB index is out of range"},
		{"BLPOP l 0.002", "nil"},
	} {
		got, err := c.do(step[0])
		if got != step[1] || err != nil {
			t.Errorf("%s: %q, %v; want %q", step[0], got, err, step[1])
		}
	}
	name, _ := c.do("SCRIPT LOAD return(7)")
	other := &client{dial: db.Dialer(t)}
	got, err := other.do("SCRIPT EXISTS " + name + " " + sha + "; EVALSHA " + name + " 0")
	if got != "[1 0]; 7" || err != nil {
		t.Errorf("a loaded script: %q, %v", got, err)
	}
}

func TestPathsShowCommands(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, noFaults, sends("job", "SET k v NX", "MULTI; INCR a; INCR b; EXEC", "EVAL return(redis.call('del',KEYS[1])) 1 k", "INCR a; INCR c"))
	test.Properties = []model.Property{model.AtEnd("false", func(model.View) error { return errors.New("false") })}
	_, story := service.Explore(t, test)
	for _, want := range []string{"redis.SET k v NX: OK", "redis.MULTI INCR a; INCR b: [1 1]", "redis.EVAL {DEL} k: 1", "redis.pipeline INCR a | INCR c"} {
		if !strings.Contains(story, want) {
			t.Errorf("%q is not in\n%s", want, story)
		}
	}
}

// A refusal fails its test, so each runs in a process of its own.
func TestRefusals(t *testing.T) {
	const variable = "REDISDB_REFUSED"
	if commands := os.Getenv(variable); commands != "" {
		db := redisdb.New("redis", "SET k v EX 5")
		commands, query, _ := strings.Cut(commands, "?")
		test := newTest(db, noFaults, sends("job", commands))
		test.Properties = []model.Property{model.Always("query", func(v model.View) error {
			db.Query(v, strings.Fields(query)...)
			return nil
		})}
		service.Check(t, test)
		return
	}
	for commands, want := range map[string]string{
		"SSUBSCRIBE news?GET k":                 "redis: the command SSUBSCRIBE is not supported",
		"SUBSCRIBE news; GET k?GET k":           "GET on a connection that has subscribed is not supported",
		"MULTI; PFADD k a; EXEC?GET k":          "PFADD is not supported",
		"EVAL pcall(redis.call,'INFO') 0?GET k": "INFO is not supported",
		"EVAL return(cmsgpack.pack(1)) 0?GET k": "cmsgpack in a script is not supported",
		"GET k?TTL k":                           "a property has no clock",
		"GET k?DEL k":                           "a property cannot write",
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestRefusals$")
		cmd.Env = append(os.Environ(), variable+"="+commands)
		output, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(output), want) {
			t.Errorf("%s: %v\n%s", commands, err, output)
		}
	}
}

func TestNewTakesLinesOfAFile(t *testing.T) {
	db := redisdb.New("redis", strings.Split("\ufeffSET a 1\r\n\r\n \t\nINCR a\n", "\n")...)
	got, err := (&client{dial: db.Dialer(t)}).do("INCR a")
	if err != nil || got != "3" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestStoryShowsWhatExpires(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, noFaults, job{Name: "holder", Do: func(_ context.Context, c *client) error {
		c.do("SET lease 1 EX 15")
		for range 5 {
			time.Sleep(4 * time.Second)
			if reply, _ := c.do("GET lease"); reply == "nil" {
				return service.Reject("the lease is gone")
			}
		}
		return nil
	}})
	_, story := service.Explore(t, test)
	story = regexp.MustCompile(` +\w+_test.go:\d+`).ReplaceAllString(story, "")
	want := ` 1  holder  redis.SET lease 1 EX 15: OK
 2  clock   4s later
 3  holder  redis.GET lease: 1
 4  …       8s later, after repeats of step 3 (2 times)
 5  clock   4s later
 6  redis   the key "lease" has expired
 7  holder  redis.GET lease: nil
`
	if !strings.HasPrefix(story, want) {
		t.Errorf("the story is\n%s\nwant\n%s", story, want)
	}
}
