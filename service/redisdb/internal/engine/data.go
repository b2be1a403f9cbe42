package engine

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// Data is the content of a server, as a plain value. Equal contents are equal values.
type Data struct {
	Keys    map[Name]Key
	Watched map[Name]Version // the keys that were ever watched

	Subscribers map[string]Subscriber // by connection
}

// Name identifies a key.
type Name struct {
	DB  int
	Key string
}

// Key is the content of a key.
type Key struct {
	Type    string   // as TYPE reports it
	Items   []string // the arguments of the command that creates it; sorted unless it is a list
	Stream  *Stream  // in place of Items
	Expires int64    // the last millisecond of Unix time in which it exists; 0: for ever
}

// Version tells whether a key was written since a WATCH. The connection keeps the number that it has
// seen, so the server needs no state for each connection.
type Version struct {
	Number int
	Seen   bool // by a WATCH; until then, further writes need no further numbers
}

// Names returns the names of all keys, in order.
func (d *Data) Names() []Name {
	return slices.SortedFunc(maps.Keys(d.Keys), func(a, b Name) int {
		return cmp.Or(a.DB-b.DB, cmp.Compare(a.Key, b.Key))
	})
}

// Expire removes the keys that have expired. It reads the clock only if a key can expire.
func (d *Data) Expire(now Clock) {
	for name, k := range d.Keys { //tidy:unordered each key on its own
		if k.Expires != 0 && now() > k.Expires {
			delete(d.Keys, name)
			d.touch(name)
		}
	}
}

// Watch returns the version of a key, which changes with the next write.
func (d *Data) Watch(name Name) int {
	number := d.Watched[name].Number
	d.Watched[name] = Version{number, true}
	return number
}

// touch records a write.
func (d *Data) touch(name Name) {
	if v := d.Watched[name]; v.Seen {
		d.Watched[name] = Version{Number: v.Number + 1}
	}
}

// client sends a command to a server, in version 2 of the protocol.
type client func(command ...string) resp.Value

// read returns a copy of a key's content; the zero Key if it does not exist.
func (r *run) read(key string) Key {
	k := client(r.call).read(key)
	if k.Type == "stream" {
		k.Stream = r.stream(key).clone()
	}
	return k
}

// read leaves out the Stream.
func (call client) read(key string) Key {
	k := Key{Type: call("TYPE", key).Text}
	switch k.Type {
	case "none":
		return Key{}
	case "string":
		k.Items = []string{call("GET", key).Text}
	case "list":
		k.Items = call("LRANGE", key, "0", "-1").Texts()
	case "set":
		k.Items = slices.Sorted(slices.Values(call("SMEMBERS", key).Texts()))
	case "hash":
		pairs := slices.Chunk(call("HGETALL", key).Texts(), 2)
		k.Items = slices.Concat(slices.SortedFunc(pairs, slices.Compare)...)
	case "zset":
		for pair := range slices.Chunk(call("ZRANGE", key, "0", "-1", "WITHSCORES").Texts(), 2) {
			k.Items = append(k.Items, pair[1], pair[0])
		}
	}
	k.Expires = max(call("PEXPIRETIME", key).Int(), 0)
	return k
}

// write creates a key.
func (r *run) write(key string, k Key) {
	if k.Stream != nil {
		r.addStream(key, k.Stream.clone())
	} else {
		create := map[string]string{"string": "SET", "list": "RPUSH", "set": "SADD", "hash": "HSET", "zset": "ZADD"}
		r.call(append([]string{create[k.Type], key}, k.Items...)...)
	}
	if k.Expires != 0 {
		r.call("PEXPIREAT", key, itoa(k.Expires))
	}
}
