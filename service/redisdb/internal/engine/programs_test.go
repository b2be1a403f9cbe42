package engine

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// TestRandomScriptsAgree runs random scripts in the engine and in redis-server.
func TestRandomScriptsAgree(t *testing.T) {
	server, engine := startServer(t)(), newSession()
	failures, results, errors := 0, 0, 0
	for seed := range longtest.Scale(0, 500) {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		lines := []string{prelude}
		for range 20 {
			lines = append(lines, "out[#out+1] = try(function(...) "+derive(rng, "<body>", 0)+" end)")
		}
		source := strings.Join(lines, "\n") + "\nreturn out"
		got, want := engine.call("EVAL", source, "0"), server("EVAL", source, "0")
		if got.Kind == resp.Error || want.Kind == resp.Error {
			t.Fatalf("seed %d gives %v, want %v", seed, got, want)
		}
		for i, text := range want.Texts() {
			results++
			if text == "error" {
				errors++
			}
			if got.Items[i].Text != text {
				failures++
				t.Errorf("%s\ngives %q, want %q", lines[i+1], got.Items[i].Text, text)
			}
		}
		if failures >= 10 {
			return
		}
	}
	t.Logf("%d programs, of which %d end in an error", results, errors)
	if errors > results/2 {
		t.Error("most programs show nothing but an error")
	}
}

// prelude shows values exactly, and tables with their length and order. It hides the sign of 0 and NaN, which depends on
// the constants of a function and on the processor.
const prelude = `local out = {}
local function show(v, depth)
	if type(v) == 'number' then return v ~= v and 'nan' or v == 0 and '0' or string.format('%.17g', v) end
	if type(v) == 'string' then return '"' .. v:gsub('-nan', 'nan') .. '"' end
	if type(v) == 'boolean' then return tostring(v) end
	if type(v) ~= 'table' or depth > 3 then return type(v) end
	local text = '{' .. #v
	for k, item in pairs(v) do text = text .. ' ' .. show(k, depth + 1) .. '=' .. show(item, depth + 1) end
	return text .. '}'
end
local function all(ok, ...) return ok and select('#', ...) .. show({...}, 0) or 'error' end
local function try(f) return all(pcall(f, 1, nil, 'c')) end
local meta = {__index = function(_, k) return k end, __call = function(_, x) return x, 2 end, __add = function(_, y) return y end,
	__concat = function(x) return type(x) end, __unm = function() return 7 end, __lt = function(x, y) return #x < #y end,
	__eq = function(x, y) return #x == #y end, __newindex = function(t, k) rawset(t, k, 'new') end}`

// syntax has the alternatives of each symbol, separated by " | ". Beyond a depth, only the first three are chosen.
var syntax = map[string]string{
	"body":      `return <call> | return <v>, <v> | <variables> <do>; <do>; <do>; <do>; return a, b, s, t | <variables> <change>; <change>; <change>; <change>; <change>; <change>; return t`,
	"variables": `local a, b, s, t = <n>, <n>, <s>, <t>;`,
	"do": `a, b = b, a | <change> | a = a + <n> | s = s .. <s> | a, b, s = <call> | local a, b = b, a | t[a], a = b, 2 | a, t[a] = 2, b | t.x, t.x = 1, 2 | ` +
		`if <b> then <do> elseif a < b then <do> else <do> end | do local s = a; <do> end | for i = <i>, <i> do a = a + i; <do> end | ` +
		`for i = 1, -1, -0.3 do b = i end | for k, v in ipairs({unpack(t)}) do s = s .. k; if <b> then break end end | ` +
		`for k in pairs(t) do t[k] = nil; s = s .. tostring(k); if <b> then break end end | ` +
		`local n = 0; while n < 3 do n = n + 1; <do> end | local n = 0; repeat n = n + 1; local m = n; <do> until m > 1 | ` +
		`local function f() a = 5; return 1 end; b = a + f() | local function f() a = 5; return 1 end; t[a] = f() | ` +
		`local function f(n) return n > 0 and f(n - 1) + 1 or 0 end; a = f(3) | local f = 1; local f = function() return f end; a = f() | ` +
		`local fs = {}; for i = 1, 3 do fs[i] = function() i = i + 1; return i end end; a, b = fs[1]() + fs[1](), fs[2]() | ` +
		`local o = {n = a}; function o:f(x) return self.n, x end; a, b = o:f(b) | if <b> then return b, ... end | a, b = pcall(function(...) <change> end) and 1 or 2`,
	"change": `t[<key>] = <n> | t[<key>] = nil | t[#t + 1] = <s> | table.insert(t, (<v>)) | table.insert(t, <i>, <n>) | table.remove(t) | table.remove(t, <i>) | ` +
		`for i = <i>, 12 do t[i] = i end | t[<key>] = true | rawset(t, <key>, <v>) | for i = 1, 9 do t['k' .. i] = i end | ` +
		`t = {5, 3, 8, 13, 1, 9, 2, 12, 7, <i>, <i>}; table.sort(t, function(x, y) return x % 3 < y % 3 end) | t = {<s>, <s>, <s>, <s>, <s>}; table.sort(t)`,
	"key": `<i> | <word> | <i> | 0.1 | -4294967297 | true | 'a key that is much longer than thirty-two bytes'`,
	"v":   `<n> | <s> | nil | <b> | <t> | ... | (...) | <v> and <v> | <v> or <v> | (<call>) | <call> | cjson.null | <o>.x | -<o> | <o> + <n> | <s> .. <o> | <o>(<n>)`,
	"o":   `setmetatable({}, meta) | setmetatable({1}, meta) | setmetatable({}, {__index = {x = 1}})`,
	"b":   `true | false | <i> < <i> | <n> <= <n> | <s> > <s> | <s> >= <s> | (<v>) == (<v>) | <n> ~= <n> | not (<v>) | <o> <= <o> | <o> == <o> | <n> < <s>`,
	"i":   `1 | 2 | 3 | 0 | 4 | 5 | 8 | -1 | -2 | -9 | 20 | '2' | 2.7`,
	"n": `7 | 0.1 | 1700000000123456 | <i> | 010 | 0xfF | 1e100 | 2.5 | .5e-7 | 4294967297 | math.huge | <n> + <n> | <n> - <n> | <n> * <n> | <n> / 3 | (<n>) % <i> | ` +
		`<i> ^ 20 | 1.1 ^ math.floor(<i>) | - 3 ^ 2 | (<n>) | #<word> | #<t> | <numeral> + 1 | math.floor(<n>) | math.ceil(<n>) | math.max(<n>, <n>) | math.min(<n>, <i>) | ` +
		`math.abs(<n>) | math.sqrt(<n>) | math.fmod(<n>, <i>) | math.log10(10 ^ 3) | bit.band(<n>, <n>) | bit.bxor(<n>, <n>, <i>) | bit.lshift(<n>, <i>) | bit.ror(<n>, <i>) | bit.bswap(<n>)`,
	"numeral": `'10' | ' 1e3 ' | '010' | '0x1F' | '-0x.8p1' | '' | '1 2' | '1_0' | '5.' | '.' | '1e' | '+7' | 'inf' | '0x' | 'z' | '1\0x' | '-1' | '1e999'`,
	"word":    `'a' | 'key:12' | 'id' | '' | 'b' | 'name' | 'THE (quick) f(o(x))' | ' a,b,,c ' | 'a.b-c_d' | '\200é\n\0"\\' | ([[aaab]]) | '%d]'`,
	"s": `<word> | <word> | <numeral> | <s> .. <s> | <s> .. (<n>) | tostring(<n>) | tostring(<b>) | type(<v>) | (<s>):sub(<i>) | string.sub(<s>, <i>, <i>) | (<s>):upper() | ` +
		`string.lower(<s>) | string.rep(<s>, <i>) | string.reverse(<n>) | string.char(<i>, 200) | bit.tohex(<n>, <i>)`,
	"t": `{} | {1, 2, 3} | {a = 1, b = 2} | {<v>} | {<v>, <v>, <v>} | {<n>, nil, <n>, nil} | {[<key>] = <v>, <n>, [<key>] = <n>, <call>} | {<n>, x = <t>, y = <s>; <s>,} | ` +
		`{id = 1, name = 2, tokens = 3, ts = 4, [<i>] = 5} | {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, nil, 18, nil} | {string.byte(('a'):rep(70), 1, -1)}`,
	"call": `select(<i>, ...) | unpack(<t>) | tonumber(<numeral>) | select('#', <v>, <v>) | unpack(<t>, <i>, <i>) | tonumber(<numeral>, <base>) | tonumber(<v>) | next(<t>) | ` +
		`math.modf(<n>) | math.frexp(<n>) | assert(<b>, <s>) | xpcall(function() error({<i>}) end, unpack) | table.concat(<t>, <s>) | table.concat({1, 2.5, 'c'}, ',', <i>, <i>) | ` +
		`table.maxn(<t>) | table.remove(<t>, <i>) | string.byte(<s>, <i>, <i>) | string.byte(<s>) | string.find(<word>, <word>, <i>, true) | ` +
		`string.find(<word>, '<pattern>') | string.find(<word>, '<pattern>', <i>) | string.match(<word>, '<pattern>') | string.match(<word>, '^<pattern>$') | ` +
		`string.gsub(<word>, '<pattern>', <replacement>) | string.gsub(<word>, '^<pattern>', <replacement>, <i>) | string.gsub(<word>, '<pattern>', <replacement>, <i>) | ` +
		`(function() local r = {}; for x, y in string.gmatch(<word>, '<pattern>') do r[#r+1] = {x, y} end; return r end)() | ` +
		`string.format('%<flags><width><verb>', <n>) | string.format('%<flags><width><verb>', <n>) | string.format('<%<flags><width>s> %% %q', <s>, <s>) | ` +
		`cjson.encode(<v>) | cjson.encode(<t>) | cjson.decode([==[<json>]==]) | cjson.encode(cjson.decode([==[ {"a": <json>, "id": <json>, "name": <json>} ]==]))`,
	"base":        `16 | 2 | 10 | 36 | 8 | 1`,
	"pattern":     `<item><times> | <item> | (<item><times>) | <pattern><pattern> | <pattern><pattern><pattern> | (<pattern>)<pattern> | () | %b() | %f[%w] | (.)%1 | <item><times><item><times>`,
	"item":        `. | %w | a | %a | %d | %s | %p | %S | %u | %l | %c | %x | %z | %. | , | [a-c] | [^,] | [%w_-] | []%d] | [a-] | [^%s%]] | b | ( | [ | $`,
	"times":       `* | + | - | ?`,
	"replacement": `'-' | '[%0]' | '%1%%' | '%2' | 7 | {a = 'A', b = false, c = 1} | function(x, y) return y end | string.upper | '%'`,
	"flags":       `<none> | <none> | - | 0 | + | +0 | -0 | <none> <none>`,
	"width":       `<none> | <none> | 8 | .0 | .3 | 12.5 | .17 | .`,
	"verb":        `d | f | g | i | x | X | o | u | e | E | G | s | c`,
	"none":        ``,
	"json": `1 | "a" | null | true | -1.5e3 | 9007199254740993 | 01 | +1 | 0x10 | .5 | 1e999 | "\u00e9\ud83d\ude00\n\/" | "\ud83d" | "\q" | "é	" | nul | ` +
		`[] | {} | [<json>, <json>, <json>] | [<json>,] | {"b": <json>, "b": <json>, "c": <json>} | {"a" 1} | <json> <json>`,
}

var symbol = regexp.MustCompile(`<[a-z]+>`)

func derive(rng *rand.Rand, text string, depth int) string {
	return symbol.ReplaceAllStringFunc(text, func(name string) string {
		choices := strings.Split(syntax[strings.Trim(name, "<>")], " | ")
		if depth > 3 {
			choices = choices[:min(3, len(choices))]
		}
		return derive(rng, choices[rng.IntN(len(choices))], depth+1)
	})
}
