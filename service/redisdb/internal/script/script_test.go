package script

import (
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// The replies of scripts are tested in package engine, which has a server for them.

func TestErrorOfTheServerEndsTheScript(t *testing.T) {
	s, err := Compile(`for i = 1, 3 do pcall(redis.pcall, 'get', i / 2) end`)
	if err != nil {
		t.Fatal(err)
	}
	stop := errors.New("stop")
	var commands [][]string
	_, err = s.Run(nil, nil, 2, func(command []string) (resp.Value, error) {
		commands = append(commands, command)
		return resp.Value{}, stop
	})
	if err != stop || fmt.Sprint(commands) != "[[GET 0.5]]" {
		t.Errorf("%v, after %v", err, commands)
	}
}

func TestCyclicReplyIsRefused(t *testing.T) {
	s, _ := Compile(`local t = {}; t[1] = t; t[2] = t; return t`)
	_, err := s.Run(nil, nil, 2, nil)
	if err == nil {
		t.Error("no error")
	}
}

func BenchmarkRun(b *testing.B) {
	s, _ := Compile(`if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0`)
	for b.Loop() {
		s.Run([]string{"lock"}, []string{"id"}, 2, func([]string) (resp.Value, error) { return resp.String("id"), nil })
	}
}
