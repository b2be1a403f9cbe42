package redis

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// The tests in this file compare redisdb with redis-server, through go-redis.

var scripts = []string{
	`return string.format('%d', 3.0)`, `return string.format('%d', 1700000000123)`, `return string.format('%d', '12')`,
	`return string.format('%s', 1.5)`, `return string.format('%s', 10)`, `return string.format('%.0f', 1700000000123)`, `return string.format('%.2f', 3)`,
	`return string.format('%5s|%-5s', 'a', 'b')`, `return string.format('%x', 255)`, `return string.format('%i', 5)`, `return string.format('%g', 0.1+0.2)`,
	`return string.format('%q', 'a\nb')`, `return string.format('%010d', 42)`, `return string.format('%.3f', '1.5')`, `return string.format('%d', 2.7)`, `return string.format('100%%')`, `return string.format('%s:%s', 'a', 1, 2)`,
	`return tostring(tonumber('1e3'))`, `return tostring(tonumber(' 10 '))`, `return tostring(tonumber('0x10'))`, `return tostring(tonumber('010'))`, `return tostring(tonumber(''))`,
	`return tostring(tonumber('1_000'))`, `return tostring(tonumber('inf'))`, `return tostring(tonumber(false))`, `return tostring(tonumber('12', 16))`, `return tostring(tonumber('.5'))`,
	`return '010' + 1`, `return '1e3' + 1`, `return '08' + 1`, `return tostring(-7 % 3)`, `return tostring(7 % -3)`, `return tostring(5.5 % 2)`, `return tostring(1 % 0)`, `return tostring(math.fmod(-7, 3))`,
	`return tostring(math.huge)`, `return math.huge > 1e308 and math.huge == 1/0`, `return math.floor('3.7')`, `return math.max('10', 9)`, `return math.min(1, '0.5') * 2`, `return math.ceil(-0.5) .. ''`, `return math.pow(2, 10)`,
	`return #{unpack({1,2,3}, 2)}`, `local t = {} for i = 1, 9000 do t[i] = i end return #{unpack(t)}`, `local t = {} for i = 1, 7000 do t[i] = i end return redis.call('RPUSH', 'l', unpack(t))`,
	`return table.concat({1, 2.5, 'x'}, ',')`, `return table.concat({1700000000123456}, ',')`, `return table.getn({1,2})`, `local t = {3,1,2} table.sort(t) return t`, `local t = {1,2,3} table.remove(t, 1) return t`, `local t = {} return tostring(table.remove(t))`,
	`local t = {1,2,3} table.remove(t, 5) return t`, `local t = {1,2} table.insert(t, 1, 0) return t`, `return select('#', nil, nil)`, `return select(-1, 1, 2)`,
	`return string.sub('hello', -3)`, `return string.sub('hello', 0, 2)`, `return string.sub(12345, 2, 3)`, `return string.sub('hello', '2')`, `return string.len(123)`, `return string.rep('a', '3')`, `return string.upper('é')`, `return string.lower('\200A')`, `return string.byte('abc', 2)`, `return {string.byte('abc')}`,
	`return {string.find('a.b', '.', 1, true)}`, `return {string.find('abc', '', 10)}`, `return {string.match('k:12', '(%w+):(%d+)')}`, `return (string.gsub('a b', '%s', '%%'))`, `return (string.gsub('abc', '', '-'))`, `return string.match('f(a(b))', '%b()')`, `return string.match('THE (quick)', '%f[%a]%a+')`,
	`return string.match('a-b', '[%w-]+')`, `return string.match('a_b-c', '^[a-z_%-]+$')`, `local r = {} for w in string.gmatch('a,,b', '([^,]*)') do r[#r+1] = w end return r`, `return string.match('  a ', '^%s*(.-)%s*$')`, `return tostring(string.match('abc', '%d'))`,
	`return cjson.encode({a=1})`, `return cjson.encode(cjson.decode('{"id":9007199254740993}'))`, `return cjson.decode('"\255"')`, `return cjson.encode(cjson.decode('[]'))`, `return tostring(cjson.decode('1e999'))`, `return cjson.decode('"a\tb"')`, `return type(cjson.null)`,
	`return {1, nil, 3}`, `return {1.9, -1.9}`, `return redis.call('GET', 'none') == false`, `return redis.status_reply('FINE')`, `return redis.error_reply('MY fault')`, `error('boom')`, `error({err='MY boom'})`, `return redis.pcall('INCR')['err'] ~= nil`,
	`x = 1`, `local a, b = 1, 2 a, b = b, a return {a, b}`, `local s = 0 for i = 1, '3' do s = s + i end return s`, `local n = 0 for i = 10, 1, -3 do n = n + 1 end return n`, `return 1 < '2'`, `return '10' < '9'`,
	`goto done ::done:: return 1`, `return redis.call('BLPOP', 'none', 0)`, `redis.call('SET', 'k', 'v', 'PX', 1500.0) return 1`, `redis.call('SET', 'k', 'v', 'PX', 1500.5) return 1`, `return redis.call('SELECT', 1)`, `redis.call('SET', 'n', 10/3) return redis.call('GET', 'n')`,
	`return bit.tohex(255)`, `return bit.band('7', 3)`, `return xpcall(function() error('x') end, function() return 1 end) == false`,
}

var sequences = []string{
	"SET a 1|SET a 2 NX GET", "SET a 1 EX 0", "SET a 1 KEEPTTL EX 5", "SET a +1|INCR a", "SET a 01|INCR a", "SET a 9223372036854775807|INCR a", "SET a -0|INCR a", "INCRBY a +1", "DECRBY a -9223372036854775808",
	"MSET a[1] 1 b 2|KEYS a\\[1\\]", "MSET a 1 b 2|KEYS [^a]", "MSET a 1 b 2|KEYS [!a]", "MSET a/b 1|KEYS a*", "MSET a 1 c 2|KEYS [c-b]", "MSET é 1|KEYS ?", "MSET é 1|KEYS ??", "SET a\nb 1|KEYS *", "SET a\nb 1|SCAN 0 MATCH a*", "SET a\xffb 1|KEYS *", "SET é:1 1|KEYS é:*", "SET é:1 1|SCAN 0 MATCH é:*",
	"SET a 1|SCAN 0 TYPE string", "SET a 1|SCAN 0 TYPE STRING", "HSET h b 1 a 2|HGETALL h", "SADD s 10 9 2|SMEMBERS s",
	"ZADD z 1 a 1 b|ZRANGE z (1 +inf BYSCORE", "ZADD z 1 a 2 b|ZRANGE z +inf -inf BYSCORE REV LIMIT 0 1", "ZADD z 1700000000123456789 a|ZSCORE z a", "ZADD z 0.1 a|ZINCRBY z 0.2 a", "ZADD z inf a|ZINCRBY z -inf a", "ZADD z 1 a 2 b|ZRANGEBYSCORE z -inf inf LIMIT 0 -1", "ZADD z 1 a|ZADD z GT CH 0 a", "ZADD z 0 a 0 b|ZRANGE z [a (b BYLEX", "ZADD z 1 a|ZRANK z a WITHSCORE",
	"RPUSH l a b c|LPOP l 0", "RPUSH l a b c|LRANGE l -100 100", "RPUSH l a b a|LREM l -1 a|LRANGE l 0 -1", "LPOP none 2", "SET a 1|EXPIRE a 10 GT", "SET a 1|EXPIRE a -1|EXISTS a", "SET a 1|GETEX a PERSIST", "SETRANGE a 3 x|GET a", "SET a 1 EX 100|RENAME a b|TTL b",
	"XADD s 1-1 a 1|XADD s 1-* a 2", "XADD s NOMKSTREAM * a 1", "XADD s 1-1 a 1|XADD s MAXLEN ~ 1000 2-1 a 1", "XGROUP CREATE s g $ MKSTREAM|XGROUP CREATE s g $ MKSTREAM",
}

func TestOnServerProbesAgree(t *testing.T) {
	server := startServer(t)(nil)
	var all [][][]any
	for _, s := range scripts {
		all = append(all, [][]any{{"EVAL", s, 0}})
	}
	for _, s := range sequences {
		var commands [][]any
		for command := range strings.SplitSeq(s, "|") {
			commands = append(commands, anys(strings.Split(command, " ")))
		}
		all = append(all, commands)
	}
	for _, commands := range all {
		server.FlushAll(t.Context())
		fake := newFake(t)
		for _, args := range commands {
			got, want := reply(fake, args...), reply(server, args...)
			if args[1] == "return redis.call('SELECT', 1)" {
				want = `"<nil>" the command SELECT is not supported: see docs/services/redis.md`
			}
			if got != want {
				t.Errorf("%q in %q: redisdb %s; Redis %s", args, commands, got, want)
			}
		}
	}
}

func anys(words []string) (args []any) {
	for _, word := range words {
		args = append(args, word)
	}
	return args
}

func newFake(t *testing.T) *redis.Client {
	return connect(redisdb.New("redis"), redis.Options{MaxRetries: -1})(t)
}

// reply returns only the code of an error.
func reply(c *redis.Client, args ...any) string {
	v, err := c.Do(context.Background(), args...).Result()
	if _, ok := errors.AsType[redis.Error](err); ok {
		return "error " + strings.Fields(err.Error())[0]
	}
	return fmt.Sprintf("%q %v", fmt.Sprint(v), err)
}

// The scripts of the libraries in go.mod run in random order, with random arguments. They get the same time from both servers.
func TestOnServerScriptsOfLibrariesAgree(t *testing.T) {
	server := startServer(t)(nil)
	const stopClock = `local server = redis; local redis = setmetatable({call = function(name, ...)
		name = name:upper()
		if name == 'TIME' then return {'1700000000', '123456'} end
		local reply = server.call(name, ...)
		if name == 'PTTL' and reply > 0 then return math.ceil(reply / 1e6) end
		if name == 'TTL' and reply > 0 then return math.ceil(reply / 1e3) end
		if name:find('EXPIRE$') or name == 'SET' or name:find('SETEX') then server.call('PERSIST', (...)) end
		if name == 'SMEMBERS' then table.sort(reply) end
		return reply
	end}, {__index = server}); `
	rng := rand.New(rand.NewPCG(1, 0))
	values := []string{"5000", "5000", "9000", "20000", "4000000000", "a"}
	sources := scriptsOfLibraries(t)
	compared, failed := 0, 0
	for range 150 {
		server.FlushAll(t.Context())
		fake := newFake(t)
		from := rng.IntN(len(sources))
		for range 12 {
			source := sources[(from+rng.IntN(4))%len(sources)] // neighbours belong together
			args := []any{"EVAL", stopClock + source, 9}
			for i := range 9 {
				args = append(args, fmt.Sprint("k", i+rng.IntN(2)))
			}
			for range 8 {
				args = append(args, values[rng.IntN(len(values))])
			}
			got, want := reply(fake, args...), reply(server, args...)
			if got != want {
				t.Fatalf("%s\nwith %v: redisdb %s; Redis %s", source, args[3:], got, want)
			}
			compared++
			if strings.HasPrefix(want, "error") && want != "error redis:" {
				failed++
			}
		}
	}
	t.Logf("%d runs of %d scripts, of which %d end in an error", compared, len(sources), failed)
	if len(sources) < 50 || failed > compared/2 {
		t.Error("too little has been compared")
	}
}

// scriptsOfLibraries returns the files and string literals that call Redis.
func scriptsOfLibraries(t *testing.T) (sources []string) {
	dirs, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/hibiken/asynq", "github.com/go-redsync/redsync/v4",
		"github.com/bsm/redislock", "github.com/go-redis/redis_rate/v10", "github.com/ulule/limiter/v3").Output()
	if err != nil {
		t.Fatal(err)
	}
	add := func(text string) {
		if strings.Contains(text, "redis.call") && !strings.Contains(text, `"MEMORY"`) { // redisdb refuses that command
			sources = append(sources, text)
		}
	}
	for dir := range strings.Lines(string(dirs)) {
		filepath.WalkDir(strings.TrimSpace(dir), func(path string, _ fs.DirEntry, _ error) error {
			switch filepath.Ext(path) {
			case ".lua":
				text, _ := os.ReadFile(path)
				add(string(text))
			case ".go":
				file, _ := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
				for node := range ast.Preorder(file) {
					if literal, ok := node.(*ast.BasicLit); ok {
						text, _ := strconv.Unquote(literal.Value)
						add(text)
					}
				}
			}
			return nil
		})
	}
	return sources
}

// These are the replies of redisdb's fault READONLY.
func TestOnServerReplicaRejectsWrites(t *testing.T) {
	connect := startServer(t)
	admin, c := connect(nil), connect(nil).Conn()
	primary, err := net.Listen("tcp", "127.0.0.1:0") // it never answers
	if err != nil {
		t.Fatal(err)
	}
	defer primary.Close()
	ctx := t.Context()
	c.Do(ctx, "MULTI")
	c.Do(ctx, "INCR", "n")
	admin.Do(ctx, "REPLICAOF", "127.0.0.1", primary.Addr().(*net.TCPAddr).Port)
	const readOnly = "READONLY You can't write against a read only replica."
	for want, err := range map[string]error{
		"EXECABORT Transaction discarded because of: " + readOnly: c.Do(ctx, "EXEC").Err(),
		readOnly:              admin.Incr(ctx, "n").Err(),
		readOnly + " script:": admin.Eval(ctx, "redis.call('incr', 'n')", nil).Err(),
		"redis: nil":          admin.Eval(ctx, "return redis.call('get', 'n')", nil).Err(),
	} {
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
