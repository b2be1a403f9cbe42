package redisdb_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
)

const (
	loading  = "error: LOADING Redis is loading the dataset in memory"
	readOnly = "error: READONLY You can't write against a read only replica."
)

// discarded returns the replies to a transaction with one command.
func discarded(cause string) string {
	return "OK; QUEUED; error: EXECABORT Transaction discarded because of: " + strings.TrimPrefix(cause, "error: ")
}

// The outcomes are all replies that a client can get, and then the value of n.
func TestErrorsOfTheServer(t *testing.T) {
	for commands, want := range map[string][]string{
		"GET n":                                {"1, 1", loading + ", 1"},
		"WATCH n":                              {"OK, 1"},
		"INCR n":                               {"2, 2", loading + ", 1", readOnly + ", 1"},
		"EVAL return(redis.call('get','n')) 0": {"1, 1", loading + ", 1"},
		"EVAL redis.call('incr','n') 0":        {"nil, 2", loading + ", 1", readOnly + ", 1"},
		"MULTI; INCR n; EXEC":                  {"OK; QUEUED; [2], 2", discarded(loading) + ", 1", discarded(readOnly) + ", 1"},
		"GET n; INCR n":                        {"1; 2, 2", loading + "; " + loading + ", 1", "1; " + readOnly + ", 1"},
	} {
		db := redisdb.New("redis", "SET n 1")
		test := newTest(db, timeout, sends("job", commands))
		test.Bounds.RareFaults = true
		wantOutcomes(t, test, func(v model.View) string {
			if !service.ResultOf(v, "job").OK() {
				return want[0]
			}
			return responseOf("job")(v) + ", " + reply(db, "GET n")(v)
		}, want...)
	}
}

func TestOutageRefusesDials(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, timeout, job{Name: "job", NoRetry: true, Do: func(ctx context.Context, c *client) error {
		c.do("GET n")
		c.do("GET n")
		_, err := c.do("GET n")
		service.Respond(ctx, errors.Is(err, syscall.ECONNREFUSED))
		return nil
	}})
	test.Bounds.RareFaults = true
	wantOutcomes(t, test, responseOf("job"), "true", "false")
}

func TestRepliesBreakOff(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, timeout, job{Name: "job", NoRetry: true, Do: func(ctx context.Context, c *client) error {
		conn, err := c.dial(ctx, "", "")
		if err != nil {
			return err
		}
		defer conn.Close()
		io.WriteString(conn, strings.Repeat("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", 3))
		replies := make([]byte, len(":1\r\n")*3)
		n, _ := io.ReadFull(conn, replies)
		service.Respond(ctx, fmt.Sprintf("%q", replies[:n]))
		return nil
	}})
	test.Bounds.RareFaults = true
	test.Properties = []model.Property{model.Sometimes("the first reply arrives", func(v model.View) bool {
		return responseOf("job")(v) == `":1\r\n:2"` && reply(db, "GET n")(v) == "3"
	})}
	service.Check(t, test)
}

func TestPathsTellWhyExecFails(t *testing.T) {
	db := redisdb.New("redis")
	key := strings.Repeat("k", 200) + ":7"
	test := newTest(db, noFaults, sends("job", "WATCH "+key, "INCR "+key, "MULTI; INCR n; EXEC"))
	test.Properties = []model.Property{model.AtEnd("false", func(model.View) error { return errors.New("false") })}
	_, story := service.Explore(t, test)
	if !strings.Contains(story, "kkk:7 (202 bytes): 1") || !strings.Contains(story, "INCR n: error: EXEC returns nil, because a watched key has changed") {
		t.Error(story)
	}
}
