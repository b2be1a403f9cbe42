package script

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/lua"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

type functions = map[string]lua.Builtin

// openLibraries creates Redis's global variables, and forbids further ones.
func (h host) openLibraries() {
	globals := h.Globals
	globals.Set("pcall", h.NewFunction("pcall", protectedCall))
	redis := h.library("redis", h.redis(), "setresp set_repl breakpoint debug acl_check_cmd REDIS_VERSION REDIS_VERSION_NUM "+
		"REPL_NONE REPL_AOF REPL_SLAVE REPL_REPLICA REPL_ALL")
	for level, name := range []string{"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"} {
		redis.Set(name, float64(level))
	}
	h.library("cjson", functions{"encode": encodeJSON, "decode": decodeJSON}, "new _NAME _VERSION encode_sparse_array encode_max_depth "+
		"decode_max_depth encode_number_precision encode_keep_buffer encode_invalid_numbers decode_invalid_numbers").Set("null", lua.Null{})
	h.library("bit", bitLibrary(), "")
	for _, name := range []string{"cmsgpack", "struct", "os", "server"} { // later versions of Redis have the last two
		globals.Set(name, lua.Unsupported(name))
	}
	globals.Meta = h.Library(functions{"__index": func(a lua.Args) []lua.Value {
		h.Fail("Script attempted to access nonexistent global variable '%s'", a.Text(2))
		return nil
	}})
	for _, v := range globals.All {
		if t, ok := v.(*lua.Table); ok {
			t.ReadOnly = true
		}
	}
	globals.Meta.ReadOnly = true
}

// library creates a global table, with the names of the fields that it lacks.
func (h host) library(name string, f functions, unsupported string) *lua.Table {
	t := h.Library(f)
	for field := range strings.FieldsSeq(unsupported) {
		t.Set(field, lua.Unsupported(name+"."+field))
	}
	h.Globals.Set(name, t)
	return t
}

func (h host) redis() functions {
	return functions{
		"call": func(a lua.Args) []lua.Value {
			reply := h.send(a.Values)
			if reply.Kind == resp.Error {
				h.Raise(h.toLua(reply))
			}
			return lua.Results(h.toLua(reply))
		},
		"pcall": func(a lua.Args) []lua.Value { return lua.Results(h.toLua(h.send(a.Values))) },
		"error_reply": h.replyWith(func(text string) *lua.Table {
			text = strings.TrimPrefix(text, "-")
			if !strings.Contains(text, " ") {
				text = "ERR " + text
			}
			return h.record("err", strings.TrimRight(text, "\r\n"))
		}),
		"status_reply": h.replyWith(func(text string) *lua.Table { return h.record("ok", text) }),
		"sha1hex": func(a lua.Args) []lua.Value {
			a.Check(len(a.Values) == 1, 1, "wrong number of arguments")
			text, _ := lua.ToString(a.Get(1))
			return lua.Results(SHA(text))
		},
		"replicate_commands": func(lua.Args) []lua.Value { return lua.Results(true) },
		"log": func(a lua.Args) []lua.Value {
			a.Any(2)
			a.Check(a.Number(1) > -1 && a.Number(1) < 4, 1, "invalid debug level")
			return nil
		},
	}
}

// replyWith returns a function of one string.
func (h host) replyWith(reply func(text string) *lua.Table) lua.Builtin {
	return func(a lua.Args) []lua.Value {
		text, ok := a.Get(1).(string)
		if !ok || len(a.Values) != 1 {
			return lua.Results(h.record("err", "ERR wrong number or type of arguments"))
		}
		return lua.Results(reply(text))
	}
}

// protectedCall is the pcall of Redis, which gives the error of a redis.call as a string.
func protectedCall(a lua.Args) []lua.Value {
	results := lua.ProtectedCall(a)
	if results[0] == true {
		return results
	}
	if t, ok := results[1].(*lua.Table); ok {
		if _, ok := lua.ToString(t.Get("err")); ok {
			results[1] = t.Get("err")
		}
	}
	return results
}

// bitLibrary returns the functions of LuaBitOp, which work on 32 bits.
func bitLibrary() functions {
	unary := func(op func(x int32) int32) lua.Builtin {
		return func(a lua.Args) []lua.Value { return lua.Results(float64(op(toBits(a, 1)))) }
	}
	shift := func(op func(x, n int32) int32) lua.Builtin {
		return func(a lua.Args) []lua.Value { return lua.Results(float64(op(toBits(a, 1), toBits(a, 2)&31))) }
	}
	fold := func(op func(x, y int32) int32) lua.Builtin {
		return func(a lua.Args) []lua.Value {
			result := toBits(a, 1)
			for i := 2; i <= len(a.Values); i++ {
				result = op(result, toBits(a, i))
			}
			return lua.Results(float64(result))
		}
	}
	return functions{
		"tobit":   unary(func(x int32) int32 { return x }),
		"bnot":    unary(func(x int32) int32 { return ^x }),
		"bswap":   unary(func(x int32) int32 { return int32(bits.ReverseBytes32(uint32(x))) }),
		"band":    fold(func(x, y int32) int32 { return x & y }),
		"bor":     fold(func(x, y int32) int32 { return x | y }),
		"bxor":    fold(func(x, y int32) int32 { return x ^ y }),
		"lshift":  shift(func(x, n int32) int32 { return x << n }),
		"rshift":  shift(func(x, n int32) int32 { return int32(uint32(x) >> n) }),
		"arshift": shift(func(x, n int32) int32 { return x >> n }),
		"rol":     shift(func(x, n int32) int32 { return int32(bits.RotateLeft32(uint32(x), int(n))) }),
		"ror":     shift(func(x, n int32) int32 { return int32(bits.RotateLeft32(uint32(x), -int(n))) }),
		"tohex":   toHex,
	}
}

// toBits converts an argument as LuaBitOp does: the sum has the rounded number in its lowest bits.
func toBits(a lua.Args, i int) int32 { return int32(math.Float64bits(a.Number(i) + (1<<52 + 1<<51))) }

func toHex(a lua.Args) []lua.Value {
	verb, digits := "%x", int64(8)
	if len(a.Values) > 1 {
		digits = int64(toBits(a, 2))
	}
	if digits < 0 {
		verb, digits = "%X", -digits
	}
	text := fmt.Sprintf(verb, binary.BigEndian.AppendUint32(nil, uint32(toBits(a, 1))))
	return lua.Results(text[8-min(digits, 8):])
}
