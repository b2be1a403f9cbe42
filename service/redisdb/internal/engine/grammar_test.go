package engine

import (
	"math/rand/v2"
	"strings"
)

// forms has the forms of every command. A word in lower case stands for one of its words. Of a|b, one is
// chosen, and a+b is two words. What ends with ? can be left out.
const forms = `
COPY key key REPLACE?
DBSIZE
DEL key key?
ECHO text
EVAL_RO return(redis.call('get',KEYS[1])) 1 s
EVAL_RO return(redis.call('del',KEYS[1])) 1 s
EVAL_RO return(redis.call('publish','c','m')) 0
EVALSHA 0123456789012345678901234567890123456789 0
EXISTS key key?
EXPIRE key seconds NX|XX|GT|LT?
EXPIREAT key at NX|XX|GT|LT?
EXPIRETIME key
FLUSHDB
KEYS pattern
MEMORY USAGE key SAMPLES+count?
PERSIST key
PEXPIRE key ms NX|XX|GT|LT?
PEXPIREAT key atms NX|XX|GT|LT?
PEXPIRETIME key
PING text?
PTTL key
PUBLISH member text
RENAME key key
RENAMENX key key
SCAN 0 MATCH+pattern? COUNT+1000 TYPE+LIST|TYPE+STRING?
TIME
TOUCH key key?
TTL key
TYPE key
UNLINK key key?
APPEND s text
BITCOUNT s int+int?
DECR s
DECRBY s int
GET s
GETBIT s int
GETDEL s
GETEX s expiry|PERSIST?
GETRANGE s int int
GETSET s text
INCR s
INCRBY s int
INCRBYFLOAT s float
MGET s s?
MSET s text s+text?
MSETNX s text s+text?
PSETEX s ms text
SET s text NX|XX? GET? expiry|KEEPTTL?
SET s text
SETBIT s int 0|1
SETEX s seconds text
SETNX s text
SETRANGE s int text
STRLEN s
HDEL h member member?
HEXISTS h member
HGET h member
HGETALL h
HINCRBY h member int
HINCRBYFLOAT h member float
HKEYS h
HLEN h
HMGET h member member?
HMSET h member text member+text?
HSCAN h 0 MATCH+pattern? COUNT+1?
HSET h member text member+text?
HSETNX h member text
HSTRLEN h member
HVALS h
BLMOVE l l side side timeout
BLMPOP timeout 2 l l side COUNT+int?
BLPOP l l? timeout
BRPOP l l? timeout
BRPOPLPUSH l l timeout
LINDEX l int
LINSERT l BEFORE|AFTER member member
LLEN l
LMOVE l l side side
LMPOP 2 l l side COUNT+int?
LPOP l int?
LPOS l member RANK+int? COUNT+int? MAXLEN+int?
LPUSH l member member?
LPUSHX l member
LRANGE l int int
LREM l int member
LSET l int member
LTRIM l int int
RPOP l int?
RPOPLPUSH l l
RPUSH l member member? member?
RPUSHX l member
SADD set member member? member?
SCARD set
SDIFF set set?
SDIFFSTORE set set set?
SINTER set set?
SINTERSTORE set set set?
SISMEMBER set member
SMEMBERS set
SMISMEMBER set member member?
SMOVE set set member
SPOP set 0|5|-1?
SRANDMEMBER set 0|5?
SREM set member member?
SSCAN set 0 MATCH+pattern? COUNT+1000?
SUNION set set?
SUNIONSTORE set set set?
BZPOPMAX z z? timeout
BZPOPMIN z z? timeout
ZADD z NX|XX? GT|LT? CH? INCR? score member score+member?
ZADD z score member score+member?
ZCARD z
ZCOUNT z bound bound
ZINCRBY z score member
ZINTERSTORE z 2 z z WEIGHTS+1+2? AGGREGATE+MIN|AGGREGATE+MAX?
ZMSCORE z member member?
ZPOPMAX z int?
ZPOPMIN z int?
ZRANGE z int int REV? WITHSCORES?
ZRANGE z bound bound BYSCORE REV? LIMIT+int+int? WITHSCORES?
ZRANGEBYSCORE z bound bound WITHSCORES? LIMIT+int+int?
ZRANK z member
ZREM z member member?
ZREMRANGEBYRANK z int int
ZREMRANGEBYSCORE z bound bound
ZREVRANGE z int int WITHSCORES?
ZREVRANGEBYSCORE z bound bound WITHSCORES? LIMIT+int+int?
ZREVRANK z member
ZSCAN z 0 MATCH+pattern? COUNT+1?
ZSCORE z member
ZUNIONSTORE z 2 z z WEIGHTS+1+2? AGGREGATE+MIN|AGGREGATE+MAX?
XACK x group id id?
XADD x NOMKSTREAM? trim? id|1-*|2-*|3-* member text
XADD x 1-*|2-*|3-* member text
XAUTOCLAIM x group consumer idle id COUNT+count? JUSTID?
XCLAIM x group consumer idle id id? IDLE+2000000|RETRYCOUNT+count? FORCE? JUSTID?
XDEL x id id?
XGROUP CREATE x group id|$|0 MKSTREAM?
XGROUP SETID x group id|$|0
XGROUP DESTROY x group
XGROUP CREATECONSUMER|DELCONSUMER x group consumer
XINFO STREAM|GROUPS|GROUPS x
XINFO CONSUMERS x group
XLEN x
XPENDING x group
XPENDING x group IDLE+idle? from to count consumer?
XRANGE x from to COUNT+count?
XREAD COUNT+count? BLOCK+1? STREAMS x id|$
XREAD STREAMS X1 X2 id id
XREADGROUP GROUP group consumer COUNT+count? BLOCK+1? NOACK? STREAMS x >|>|id|0
XREADGROUP GROUP group consumer COUNT+count? STREAMS X1 X2 >|0 >
XREVRANGE x to from COUNT+count?
XTRIM x trim`

// meanings has the meanings of the words in lower case. Times are multiples of 1,000 seconds, because the
// clock of redis-server cannot be stopped.
var meanings = map[string]string{
	"key":      "s|h|l|set|z|x",
	"s":        "S1|S1|S1|S1|S2|S2|S2|L1",
	"h":        "H1|H1|H1|H1|H1|H2|S1",
	"l":        "L1|L1|L1|L1|L2|L2|L2|S1",
	"set":      "T1|T1|T1|T1|T2|T2|T2|S1",
	"z":        "Z1|Z1|Z1|Z1|Z2|Z2|Z2|S1",
	"x":        "X1|X1|X1|X1|X1|X1|X1|X1|X1|X2|S1",
	"member":   "A|B|C|A|B|C|A|B|C|é|A\nB|",
	"text":     "A|1|1|7|-3|1.5|007||9223372036854775807|PLUS1|-0",
	"int":      "0|0|1|1|2|3|-1|-1|-2|-5|9|BAD|0|1|2|-1|oddint",
	"oddint":   "PLUS1|01|-0|1.0|-9223372036854775808|9223372036854775807",
	"count":    "1|1|2|5|0",
	"float":    "0|1|0.5|-2.25|0.1|1E3|BAD|oddfloat",
	"oddfloat": "NAN|-INF|PLUSINF|PLUS1|.5|0X10|1_0|1E999|1E-7|1E20|",
	"score":    "0|1|1|2|2.5|-1|0.1|1700000000123456|1700000000000|INF|oddfloat",
	"bound":    "-INF|INF|0|1|2|(1|(2.5|BAD|(INF|oddfloat",
	"pattern":  "*|A|*1|[A-L]*|[^A]|?|??|A*B|**|[!A]|[C-A]|[A|[]|\\A|[\\A]1|é*|",
	"side":     "LEFT|RIGHT",
	"timeout":  "0|1|0.5|-1",
	"seconds":  "1000|2000|0|-1|BAD",
	"ms":       "1000000|2000000|0|-1",
	"at":       "4000000000|4000001000|1000|0",
	"atms":     "4000000000000|4000001000000|1000|-1",
	"expiry":   "EX+seconds|PX+ms|EXAT+at|PXAT+atms",
	"id":       "1-0|1-1|1-2|2-0|2-1|3-0|2|0-0",
	"from":     "-|-|id|(1-1",
	"to":       "PLUS|PLUS|id|(2-0",
	"group":    "G|G|G|G|G|G|F",
	"consumer": "P|Q",
	"idle":     "0|0|1000000",
	"trim":     "MAXLEN+count|MAXLEN+=+count|MINID+id|MAXLEN+~+100",
}

// expand returns a random instance of a form.
func expand(rng *rand.Rand, form string) (args []string) {
	for _, word := range strings.Fields(form) {
		word, optional := strings.CutSuffix(word, "?")
		if !optional || rng.IntN(2) == 0 {
			args = append(args, choose(rng, word)...)
		}
	}
	return args
}

func choose(rng *rand.Rand, alternatives string) (args []string) {
	choices := strings.Split(alternatives, "|")
	for word := range strings.SplitSeq(choices[rng.IntN(len(choices))], "+") {
		if meanings[word] != "" {
			args = append(args, choose(rng, meanings[word])...)
		} else {
			args = append(args, strings.Replace(word, "PLUS", "+", 1))
		}
	}
	return args
}
