package redis

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// The wanted replies are those of Redis 7.0.15. Each script gets the argument 2.
func TestLua(t *testing.T) {
	c := redis.NewClient(&redis.Options{Dialer: redisdb.New("redis").Dialer(t)})
	defer c.Close()
	for script, want := range map[string]string{
		`local a, b = 1, 2 a, b = b, a return {a, b}`:              "[2 1]",
		`local n = 0 for i = 1, ARGV[1] do n = n + 1 end return n`: "2",
		`return string.sub('hello', ARGV[1])`:                      "ello",
		`return tostring(string.match('abc', '%d'))`:               "nil",
		`return '010' + 1`: "11",
	} {
		if v, err := c.Eval(t.Context(), script, nil, 2).Result(); fmt.Sprint(v) != want {
			t.Errorf("%s: %v, %v; want %s", script, v, err, want)
		}
	}
}
