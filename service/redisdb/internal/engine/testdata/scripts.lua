-- Each line is a script, and its reply after the arrow. It has the key k, whose value is 7, and the arguments a and 1.5.
-- A long test checks the replies against redis-server.
return --> nil
return {1, 2.9, -2.9, 'a', true, false, {}, nil, 3} --> [1 2 -2 a 1 nil []]
return 1, 2 --> 1
return {KEYS[1], #KEYS, ARGV[1], ARGV[2] * 2} --> [k 1 a 3]
return {ok = 'fine'} --> fine
return redis.status_reply('fine') --> fine
return {err = 'MINE bad'} --> error: MINE
return redis.error_reply('MINE bad') --> error: MINE
return redis.error_reply('bad') --> error: ERR
error('bad') --> error: ERR
error({err = 'MINE bad'}) --> error: MINE
return 1 + {} --> error: ERR
return ( --> error: ERR
x = 1 --> error: ERR
return x --> error: ERR
return print --> error: ERR
return redis.call('get', KEYS[1]) + 1 --> 8
return redis.call('get', 'missing') == false --> 1
return redis.call('mget', 'missing', 'k')[1] == false --> 1
return redis.call('set', 'k', 1).ok --> OK
return redis.call('lpush', 'k', 1) --> error: WRONGTYPE
return redis.pcall('lpush', 'k', 1).err:sub(1, 9) --> WRONGTYPE
local ok, e = pcall(redis.call, 'lpush', 'k', 1); return {ok, e:sub(1, 9)} --> [nil WRONGTYPE]
return {pcall(function(a) return a, 2 end, 1)} --> [1 1 2]
return redis.call() --> error: ERR
return redis.call('get') --> error: ERR
return redis.call('set', 'k', {}) --> error: ERR
return redis.call('set', 'k', nil) --> error: ERR
return redis.call('eval', 'return 1', 0) --> error: ERR
return redis.call('xread', 'block', 1, 'streams', 's', 0) --> error: ERR
return redis.call('blpop', 'l', 0) --> error: ERR
redis.call('zadd', 'z', 1.5, 'a'); return redis.call('zrange', 'z', 0, -1, 'withscores') --> [a 1.5]
redis.call('hset', 'h', 'a', 1); return redis.call('hgetall', 'h') --> [a 1]
return redis.call('echo', 0.1) --> 0.10000000000000001
return redis.call('echo', 1700000000123456) --> 1700000000123456
return redis.call('echo', 1e20) --> 1e+20
return redis.call('echo', math.huge) --> inf
return redis.call('pexpire', 'k', 1500.5) --> error: ERR
return tostring(1700000000123456) --> 1.7000000001235e+15
return tostring(1700000000123) --> 1700000000123
return {tostring(1 / 3), tostring(0.1 + 0.2), tostring(1e-5), tostring(nil), tostring(-1 / 0)} --> [0.33333333333333 0.3 1e-05 "nil" -inf]
return 'k:' .. 1700000000123456 .. ':' .. 2 / 3 --> k:1.7000000001235e+15:0.66666666666667
local function f(...) return 'a' .. ... end; return f(0.1 + 0.2, 2) --> a0.3
return 'a' .. nil --> error: ERR
return table.concat({1, 0.1 + 0.2, 'a'}, ',') --> 1,0.3,a
return string.format('%d|%5.2f|%s|%g', '3', 1 / 3, 2 / 3, 1 / 3) --> "3| 0.33|0.66666666666667|0.333333"
return ('%.17g %x %% %03d %.0f'):format(0.1, 255, 7.9, 1700000000123456) --> "0.10000000000000001 ff % 007 1700000000123456"
return string.format('%d', 'a') --> error: ERR
return {tonumber('1e3'), tonumber(' 12 '), tonumber('0x10'), tonumber('010'), tonumber('ff', 16), tonumber('1.7e+15')} --> [1000 12 16 10 255 1700000000000000]
return {tonumber('a') == nil, tonumber('') == nil, tonumber(false) == nil, tonumber('1_0') == nil} --> [1 1 1 1]
return {-7 % 3, 7 % -3, math.fmod(-7, 3), math.floor(-0.5), math.ceil(0.5), math.max(1, '2'), 2 ^ 10} --> [2 -2 -1 -1 1 2 1024]
return {('a:b'):match('(.*):(.*)'), ('a b'):gsub(' ', '_'), ('abc'):find('b'), ('abc'):sub(-2), ('a'):rep(2):upper()} --> [a a_b 2 bc AA]
local t = {3, 1, 2}; table.sort(t); table.insert(t, 4); table.remove(t, 1); return {table.getn(t), unpack(t)} --> [3 2 3 4]
local t = {}; for i = 1, 5000 do t[i] = i end; return redis.call('rpush', 'l', unpack(t)) --> 5000
return {cjson.encode({}), cjson.encode({1, nil, 3}), cjson.encode({a = {b = 1700000000123456}})} --> [{} [1,null,3] "{\"a\":{\"b\":1.7000000001235e+15}}"]
return cjson.encode({'a/<"\n', true, cjson.null, 0.1 + 0.2}) --> "[\"a\\/<\\\"\\n\",true,null,0.3]"
return cjson.encode({[20] = 1}) --> error: ERR
local t = {}; t[1] = t; return cjson.encode(t) --> error: ERR
local t = cjson.decode('{"a": null, "b": [1, null, "c"]}'); return {t.a == cjson.null, t.a and 1, #t.b, t.b[3], t.a} --> [1 1 3 c nil]
return cjson.decode('{') --> error: ERR
return {bit.band(7, 3, 2), bit.bor(1, 4), bit.bxor(3, 1), bit.bnot(0), bit.tobit(2 ^ 32 + 1)} --> [2 5 2 -1 1]
return {bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-16, 2), bit.rol(-2 ^ 31, 1), bit.ror(2, 1)} --> [-2147483648 15 -4 1 1]
redis.log(redis.LOG_NOTICE, 'a'); return {redis.replicate_commands(), redis.sha1hex('')} --> [1 da39a3ee5e6b4b0d3255bfef95601890afd80709]
local a, b = 1, 2; a, b = b, a; return {a, b} --> [2 1]
local n = 0; for i = 1, ARGV[2] do n = n + 1 end; return n --> 1
return {string.sub('hello', '2'), tostring(string.match('abc', '%d')), '010' + 1, string.upper('é')} --> [ello "nil" 11 é]
return cjson.encode({id = 1, name = 'a', tokens = 2, ts = 3}) --> "{\"id\":1,\"ts\":3,\"name\":\"a\",\"tokens\":2}"
return {#{1, nil, 3}, #{1, nil, 3, nil}, math.log10(1000)} --> [3 1 3]
local t = {}; for i = 1, 9000 do t[i] = i end; return #{unpack(t)} --> error: ERR
local t = {}; for i = 1, 7999 do t[i] = i end; return #{unpack(t)} --> 7999
local t = {}; for i = 1, 8000 do t[i] = i end; return #{unpack(t)} --> error: ERR
goto done ::done:: return 1 --> error: ERR
local a = 1;; return a --> error: ERR
break --> error: ERR
return function() return ... end --> error: ERR
string.x = 1 --> error: ERR
rawset(_G, 'x', 1) --> error: ERR
KEYS[2] = 'b'; return KEYS --> [k b]
return {redis.nothing == nil, tostring(0 / 0), tostring(cjson.null), bit.tohex(255)} --> [1 -nan "userdata: (nil)" 000000ff]
return {select(2, pcall(error, 'a')), select(2, pcall(function() error('a') end)), (select(2, pcall(function() error('a', 0) end)))} --> [a "user_script:1: a" a]
error('bad') --> error: ERR user_script:1: bad script: SHA, on @user_script:1.
error({err = 'MINE bad'}) --> error: MINE bad script: SHA, on @user_script:1.
return redis.pcall('lpush', 'k', 1) --> error: WRONGTYPE Operation against a key holding the wrong kind of value
return string.format('%#x|%#06X|%#x', 255, 255, 0) --> 0xff|0X00FF|0
