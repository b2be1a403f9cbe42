package engine

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// TestCommandsAgree sends random commands to the engine and to redis-server. It compares the replies,
// the contents, and whether a WATCH notices a write.
func TestCommandsAgree(t *testing.T) {
	p := newPair(t)
	all := strings.Split(strings.TrimSpace(forms), "\n")
	reported := map[string]bool{}
	compared := map[string]int{}
	for seed := range longtest.Scale(0, 300) {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		p.reset(2 + seed%2)
		from := rng.IntN(len(all))
		for range 40 {
			// Neighbours in the list have the same type of key.
			args := expand(rng, all[(from+rng.IntN(20))%len(all)])
			if rng.IntN(8) == 0 {
				args = expand(rng, all[rng.IntN(29)])
			}
			before := p.describe(args)
			difference, refusal := p.compare(args, expand(rng, "key")[0])
			if refusal != nil {
				break
			}
			compared[args[0]]++
			if difference != "" && !reported[args[0]] {
				reported[args[0]] = true
				t.Errorf("%s, RESP%d, with %s\n%s", strings.Join(args, " "), p.protocol, before, difference)
			}
			if difference != "" {
				break
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		if compared[name] < 20 && name != "EVAL" && !t.Failed() {
			t.Errorf("%s was compared only %d times", name, compared[name])
		}
	}
}

func TestTableAgrees(t *testing.T) {
	server := startServer(t)()
	for name, c := range commands {
		info := server("COMMAND", "INFO", name).Items[0]
		isWrite := slices.Contains(info.Items[2].Texts(), "write") || name == "EVAL" || name == "XGROUP"
		isDataless := slices.Contains(info.Items[2].Texts(), "loading")
		if info.Items[1].Int() != int64(c.arity) || isWrite == IsReadOnly(name) || isDataless != RunsWhileLoading(name) {
			t.Errorf("%s is %v", name, info.Items[:3])
		}
	}
}

// pair is an engine and a redis-server with equal contents.
type pair struct {
	engine        *Engine
	data          *Data
	server, admin client
	protocol      int
}

func newPair(t *testing.T) *pair {
	connect := startServer(t)
	return &pair{engine: New(), server: connect(), admin: connect()}
}

func (p *pair) reset(protocol int) {
	p.protocol = protocol
	p.data = newData()
	p.server("HELLO", strconv.Itoa(protocol))
	p.server("FLUSHALL")
	for _, command := range []string{
		"SET S1 1", "HSET H1 A 1 B 2", "RPUSH L1 A B A", "SADD T1 A B", "ZADD Z1 1 A 2 B", "XADD X1 1-0 A 1", "XADD X1 1-1 B 1",
		"XADD X1 2-0 C 1", "XGROUP CREATE X1 G 0", "XREADGROUP GROUP G P COUNT 2 STREAMS X1 >", "XGROUP CREATE X2 G 0 MKSTREAM",
	} {
		p.run(strings.Fields(command))
	}
}

// run runs a command in a transaction, so that it does not block.
func (p *pair) run(args []string) (got, want resp.Value, refusal error) {
	got, refusal = p.engine.Run(p.data, Request{Commands: [][]string{args}, Protocol: p.protocol}, func() int64 { return time.Now().UnixMilli() })
	p.server("MULTI")
	queued := p.server(args...)
	want = p.server("EXEC")
	if queued.Kind == resp.Error {
		return got, queued, refusal
	}
	return got, want.Items[0], refusal
}

// compare runs a command while a key is watched: its first key, or else the given one.
func (p *pair) compare(args []string, watched string) (difference string, refusal error) {
	keys := keysIn(args)
	if len(keys) > 0 {
		watched = keys[len(watched)*int(watched[0])%len(keys)]
	}
	name := Name{Key: watched}
	version := p.data.Watch(name)
	p.admin("WATCH", watched)
	got, want, refusal := p.run(args)
	p.admin("MULTI")
	aborts := p.admin("EXEC").Nil

	// If both an argument and the type of the key are wrong, either error will do.
	isMalformed := got.Kind == resp.Error && want.Kind == resp.Error && slices.ContainsFunc(args, isOdd)
	if a, b := normalReply(args, got), normalReply(args, want); a != b && !isMalformed {
		return fmt.Sprintf("the reply is %q, want %q: %v", a, b, want), refusal
	}
	if args[0] == "SPOP" && want.Kind == resp.Bulk && !want.Nil { // either choice is right
		p.admin("SADD", args[1], want.Text)
		p.admin("SREM", args[1], got.Text)
	}
	now := time.Now().UnixMilli()
	for _, key := range append(keys, watched) {
		a, b := normalKey(p.data.Keys[Name{Key: key}], now), normalKey(p.admin.readAll(key), now)
		if a != b {
			return fmt.Sprintf("%s is %s, want %s", key, a, b), refusal
		}
	}
	if aborts == (p.data.Watched[name].Number == version) {
		return fmt.Sprintf("redis-server aborts a WATCH of %s: %v", watched, aborts), refusal
	}
	return "", refusal
}

func isOdd(word string) bool {
	return slices.Contains(strings.Split(strings.ReplaceAll("BAD|"+meanings["oddint"]+"|"+meanings["oddfloat"], "PLUS", "+"), "|"), word)
}

// readAll reads a key of redis-server.
func (call client) readAll(key string) Key {
	k := call.read(key)
	if k.Type != "stream" {
		return k
	}
	full := call("XINFO", "STREAM", key, "FULL", "COUNT", "0")
	k.Stream = &Stream{LastID: parseID(full.Field("last-generated-id").Text, 0)}
	k.Stream.Added = full.Field("entries-added").Int()
	k.Stream.MaxDeleted = parseID(full.Field("max-deleted-entry-id").Text, 0)
	for _, e := range full.Field("entries").Items {
		k.Stream.Entries = append(k.Stream.Entries, Entry{parseID(e.Items[0].Text, 0), e.Items[1].Texts()})
	}
	for _, info := range full.Field("groups").Items {
		g := Group{Name: info.Field("name").Text, LastID: parseID(info.Field("last-delivered-id").Text, 0), Read: unknown}
		if read := info.Field("entries-read"); !read.Nil {
			g.Read = read.Int()
		}
		for _, p := range info.Field("pending").Items {
			g.Pending = append(g.Pending, Pending{parseID(p.Items[0].Text, 0), p.Items[1].Text, p.Items[2].Int(), p.Items[3].Int()})
		}
		for _, consumer := range info.Field("consumers").Items {
			g.Consumers = append(g.Consumers, Consumer{Name: consumer.Field("name").Text})
		}
		k.Stream.Groups = append(k.Stream.Groups, g)
	}
	return k
}

func keysIn(args []string) (keys []string) {
	for _, word := range args[1:] {
		if len(word) == 2 && strings.Contains("SHLTZX", word[:1]) && strings.Contains("12", word[1:]) {
			keys = append(keys, word)
		}
	}
	return keys
}

func (p *pair) describe(args []string) (text string) {
	now := time.Now().UnixMilli()
	for _, key := range slices.Compact(keysIn(args)) {
		text += key + "=" + normalKey(p.data.Keys[Name{Key: key}], now) + " "
	}
	return text
}

// kiloseconds rounds a number of milliseconds.
func kiloseconds(ms int64) int64 { return (ms + 500_000) / 1_000_000 }

// normalKey rounds times, and formats scores in one way.
func normalKey(k Key, now int64) string {
	if k.Expires%1000 != 0 || k.Expires != 0 && k.Expires < 4e12 {
		k.Expires = kiloseconds(k.Expires - now)
	}
	items := slices.Clone(k.Items)
	for i := 0; k.Type == "zset" && i < len(items); i += 2 {
		items[i] = normalNumber(items[i])
	}
	text := fmt.Sprintf("%s%q expires %d", k.Type, items, k.Expires)
	if k.Stream != nil {
		text += fmt.Sprint(k.Stream.Entries, k.Stream.LastID, k.Stream.Added, k.Stream.MaxDeleted)
		for _, g := range k.Stream.Groups {
			text += fmt.Sprint(" ", g.Name, "@", g.LastID, g.Read)
			for _, c := range g.Consumers {
				text += " " + c.Name
			}
			for _, p := range g.Pending {
				p.Delivered = kiloseconds(now - p.Delivered)
				text += fmt.Sprint(p)
			}
		}
	}
	return text
}

// normalNumber hides that the data has scores as miniredis writes them.
func normalNumber(text string) string {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return text
	}
	return fmt.Sprint(n)
}

// normalReply removes what Redis leaves open: the text after the code of an error, orders, random choices, sizes in memory, and the time.
func normalReply(args []string, v resp.Value) string {
	if v.Kind == resp.Error {
		return "-" + strings.Fields(v.Text)[0]
	}
	if v.Nil {
		return "nil" // clients do not tell the nil array from the nil string
	}
	switch args[0] {
	case "TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME":
		ms := v.Int()
		if args[0][0] != 'P' {
			ms *= 1000
		}
		if strings.HasSuffix(args[0], "TIME") && ms < 4e12 {
			ms -= time.Now().UnixMilli()
		}
		if v.Int() >= 0 {
			v = resp.Int(kiloseconds(ms))
		}
	case "TIME":
		return fmt.Sprint(len(v.Items), kiloseconds(v.Items[0].Int()*1000-time.Now().UnixMilli()))
	case "XPENDING":
		for i := 0; len(args) > 3 && i < len(v.Items); i++ {
			v.Items[i].Items[2] = resp.Int(kiloseconds(v.Items[i].Items[2].Int()))
		}
	case "XINFO":
		for i := 0; args[1] == "CONSUMERS" && i < len(v.Items); i++ {
			v.Items[i].Items[5] = resp.Int(kiloseconds(v.Items[i].Items[5].Int()))
		}
	case "MEMORY":
		v.Text = fmt.Sprint(v.Int() > 0)
	case "SPOP", "SRANDMEMBER":
		v.Text = ""
		sortItems(v, 1)
	case "KEYS", "HKEYS", "HVALS", "SMEMBERS", "SDIFF", "SINTER", "SUNION":
		sortItems(v, 1)
	case "HGETALL":
		sortItems(v, 2)
	case "SCAN", "SSCAN":
		sortItems(v.Items[1], 1)
	case "HSCAN", "ZSCAN":
		sortItems(v.Items[1], 2)
	}
	return string(v.Append(nil))
}

func sortItems(v resp.Value, size int) {
	groups := slices.SortedFunc(slices.Chunk(slices.Clone(v.Items), size), func(a, b []resp.Value) int { return cmp.Compare(a[0].Text, b[0].Text) })
	copy(v.Items, slices.Concat(groups...))
}

func newData() *Data { return &Data{Keys: map[Name]Key{}, Watched: map[Name]Version{}} }
