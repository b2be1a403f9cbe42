package engine

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// command describes a supported command.
type command struct {
	arity   int // the number of words, as COMMAND INFO reports it; -n: at least n
	flags   flags
	correct correction
}

// correction executes a command, usually with the help of miniredis.
type correction func(r *run, args []string) resp.Value

// pass corrects nothing.
func pass(r *run, args []string) resp.Value { return r.pass(args) }

type flags uint8

const (
	writes     flags = 1 << iota // it can change the data
	overwrites                   // it aborts a WATCH even if the new content equals the old
	scripted                     // it runs a script
	dataless                     // it also runs while the server loads its data
)

const stores = writes | overwrites

// Check returns the error with which Redis rejects a command before it runs or queues it, or the zero
// Value. It returns an error if the command is not supported.
func Check(args []string) (resp.Value, error) {
	c, known := commands[args[0]]
	switch {
	case !known:
		return resp.Value{}, fmt.Errorf("the command %s is not supported", resp.Quote(args[0]))
	case c.arity > 0 && len(args) != c.arity, len(args) < -c.arity:
		return WrongArity(args[0]), nil
	}
	return resp.Value{}, nil
}

// WrongArity returns the error for a command with too few or too many arguments.
func WrongArity(name string) resp.Value {
	return resp.Errorf("ERR wrong number of arguments for '%s' command", strings.ToLower(name))
}

// IsReadOnly reports whether a command never changes the data.
func IsReadOnly(name string) bool { return commands[name].flags&writes == 0 }

// RunsWhileLoading reports whether a command never gets the error LOADING.
func RunsWhileLoading(name string) bool { return commands[name].flags&dataless != 0 }

var commands = map[string]command{
	// Keys, and the server.
	"COPY":        {-3, stores, copyKey},
	"DBSIZE":      {1, 0, pass},
	"DEL":         {-2, writes, pass},
	"ECHO":        {2, dataless, pass},
	"EVAL":        {-3, scripted | writes, pass},
	"EVAL_RO":     {-3, scripted, pass},
	"EVALSHA":     {-3, scripted, pass},
	"EXISTS":      {-2, 0, pass},
	"EXPIRE":      {-3, stores, expire(units["EX"])},
	"EXPIREAT":    {-3, stores, expire(units["EXAT"])},
	"EXPIRETIME":  {2, 0, ttl(units["EXAT"])},
	"FLUSHDB":     {-1, writes, pass},
	"KEYS":        {2, 0, keys},
	"MEMORY":      {-2, 0, memory},
	"PERSIST":     {2, writes, pass},
	"PEXPIRE":     {-3, stores, expire(units["PX"])},
	"PEXPIREAT":   {-3, stores, expire(units["PXAT"])},
	"PEXPIRETIME": {2, 0, ttl(units["PXAT"])},
	"PING":        {-1, 0, pass},
	"PTTL":        {2, 0, ttl(units["PX"])},
	"PUBLISH":     {3, dataless, publish},
	"RENAME":      {3, stores, pass},
	"RENAMENX":    {3, writes, pass},
	"SCAN":        {-2, 0, scan(1)},
	"TIME":        {1, dataless, serverTime},
	"TOUCH":       {-2, 0, pass},
	"TTL":         {2, 0, ttl(units["EX"])},
	"TYPE":        {2, 0, pass},
	"UNLINK":      {-2, writes, pass},

	// Strings.
	"APPEND":      {3, stores, pass},
	"BITCOUNT":    {-2, 0, keyFirst(integers(pass, 2, 3))},
	"DECR":        {2, writes, increment},
	"DECRBY":      {3, stores, increment},
	"GET":         {2, 0, pass},
	"GETBIT":      {3, 0, integers(pass, 2)},
	"GETDEL":      {2, writes, pass},
	"GETEX":       {-2, stores, getex},
	"GETRANGE":    {4, 0, getrange},
	"GETSET":      {3, stores, pass},
	"INCR":        {2, writes, increment},
	"INCRBY":      {3, stores, increment},
	"INCRBYFLOAT": {3, stores, incrbyfloat},
	"MGET":        {-2, 0, pass},
	"MSET":        {-3, stores, pass},
	"MSETNX":      {-3, writes, pass},
	"PSETEX":      {4, stores, setex("PX")},
	"SET":         {-3, stores, set},
	"SETBIT":      {4, writes, integers(pass, 2, 3)},
	"SETEX":       {4, stores, setex("EX")},
	"SETNX":       {3, writes, pass},
	"SETRANGE":    {4, stores, integers(pass, 2)},
	"STRLEN":      {2, 0, pass},

	// Hashes.
	"HDEL":         {-3, writes, pass},
	"HEXISTS":      {3, 0, pass},
	"HGET":         {3, 0, pass},
	"HGETALL":      {2, 0, pass},
	"HINCRBY":      {4, stores, hincrby},
	"HINCRBYFLOAT": {4, stores, incrbyfloat},
	"HKEYS":        {2, 0, pass},
	"HLEN":         {2, 0, pass},
	"HMGET":        {-3, 0, pass},
	"HMSET":        {-4, stores, pass},
	"HSCAN":        {-3, 0, scan(2)},
	"HSET":         {-4, stores, pass},
	"HSETNX":       {4, writes, pass},
	"HSTRLEN":      {3, 0, pass},
	"HVALS":        {2, 0, pass},

	// Lists.
	"BLMOVE":     {6, stores, move(unblocked)},
	"BLMPOP":     {-5, writes, integers(unblocked, 2)},
	"BLPOP":      {-3, writes, unblocked},
	"BRPOP":      {-3, writes, unblocked},
	"BRPOPLPUSH": {4, stores, move(unblocked)},
	"LINDEX":     {3, 0, keyFirst(integers(pass, 2), "0")},
	"LINSERT":    {5, writes, pass},
	"LLEN":       {2, 0, pass},
	"LMOVE":      {5, stores, move(pass)},
	"LMPOP":      {-4, writes, integers(pass, 1)},
	"LPOP":       {-2, writes, integers(pass, 2)},
	"LPOS":       {-3, 0, integers(pass)},
	"LPUSH":      {-3, writes, pass},
	"LPUSHX":     {-3, writes, pass},
	"LRANGE":     {4, 0, integers(pass, 2, 3)},
	"LREM":       {4, writes, integers(pass, 2)},
	"LSET":       {4, stores, integers(pass, 2)},
	"LTRIM":      {4, stores, integers(pass, 2, 3)},
	"RPOP":       {-2, writes, integers(pass, 2)},
	"RPOPLPUSH":  {3, stores, move(pass)},
	"RPUSH":      {-3, writes, pass},
	"RPUSHX":     {-3, writes, pass},

	// Sets.
	"SADD":        {-3, writes, pass},
	"SCARD":       {2, 0, pass},
	"SDIFF":       {-2, 0, asSet},
	"SDIFFSTORE":  {-3, stores, pass},
	"SINTER":      {-2, 0, asSet},
	"SINTERSTORE": {-3, stores, pass},
	"SISMEMBER":   {3, 0, pass},
	"SMEMBERS":    {2, 0, asSet},
	"SMISMEMBER":  {-3, 0, pass},
	"SMOVE":       {4, writes, pass},
	"SPOP":        {-2, writes, integers(seeded, 2)},
	"SRANDMEMBER": {-2, 0, integers(seeded, 2)},
	"SREM":        {-3, writes, pass},
	"SSCAN":       {-3, 0, scan(2)},
	"SUNION":      {-2, 0, asSet},
	"SUNIONSTORE": {-3, stores, pass},

	// Sorted sets.
	"BZPOPMAX":         {-3, writes, scores(unblocked)},
	"BZPOPMIN":         {-3, writes, scores(unblocked)},
	"ZADD":             {-4, writes, scores(zadd)},
	"ZCARD":            {2, 0, pass},
	"ZCOUNT":           {4, 0, bounded(pass)},
	"ZINCRBY":          {4, writes, scores(zincrby)},
	"ZINTERSTORE":      {-4, stores, zstore},
	"ZMSCORE":          {-3, 0, scores(pass)},
	"ZPOPMAX":          {-2, writes, integers(scores(zpop), 2)},
	"ZPOPMIN":          {-2, writes, integers(scores(zpop), 2)},
	"ZRANGE":           {-4, 0, scores(zrange)},
	"ZRANGEBYSCORE":    {-4, 0, bounded(scores(pass))},
	"ZRANK":            {3, 0, pass},
	"ZREM":             {-3, writes, pass},
	"ZREMRANGEBYRANK":  {4, writes, integers(pass, 2, 3)},
	"ZREMRANGEBYSCORE": {4, writes, bounded(pass)},
	"ZREVRANGE":        {-4, 0, integers(scores(pass), 2, 3)},
	"ZREVRANGEBYSCORE": {-4, 0, bounded(scores(pass))},
	"ZREVRANK":         {3, 0, pass},
	"ZSCAN":            {-3, 0, zscan},
	"ZSCORE":           {3, 0, scores(pass)},
	"ZUNIONSTORE":      {-4, stores, zstore},

	// Streams.
	"XACK":       {-4, writes, xack},
	"XADD":       {-5, writes, xadd},
	"XAUTOCLAIM": {-6, writes, xautoclaim},
	"XCLAIM":     {-6, writes, xclaim},
	"XDEL":       {-3, writes, xdel},
	"XGROUP":     {-2, writes, xgroup},
	"XINFO":      {-2, 0, xinfo},
	"XLEN":       {2, 0, xlen},
	"XPENDING":   {-3, 0, xpending},
	"XRANGE":     {-4, 0, xrange},
	"XREAD":      {-4, 0, xread},
	"XREADGROUP": {-7, writes, xreadgroup},
	"XREVRANGE":  {-4, 0, xrange},
	"XTRIM":      {-4, writes, xtrim},
}
