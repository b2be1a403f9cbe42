package engine

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// scores returns a command whose reply has scores. miniredis writes 1700000000000 as 1.7e+12, which a client
// cannot read as an integer. Only version 3 of the protocol tells scores from members, so the command runs in that.
func scores(do correction) correction {
	return func(r *run, args []string) resp.Value {
		protocol := r.protocol
		r.protocol = 3
		defer func() { r.protocol = protocol }()
		reply := formatScores(do(r, args), protocol)
		if protocol == 2 && len(reply.Items) > 0 && reply.Items[0].Kind == resp.Array {
			flat := resp.List()
			for _, pair := range reply.Items {
				flat.Items = append(flat.Items, pair.Items...)
			}
			return flat
		}
		return reply
	}
}

// formatScores writes the scores in a reply as C's %.17g does, and converts them and nil to a version of the protocol.
func formatScores(v resp.Value, protocol int) resp.Value {
	for i, item := range v.Items {
		v.Items[i] = formatScores(item, protocol)
	}
	if v.Nil {
		return resp.Nil(resp.Bulk, protocol)
	}
	if v.Kind != resp.Double {
		return v
	}
	score, _ := strconv.ParseFloat(v.Text, 64)
	v.Text = strings.ToLower(strings.TrimPrefix(strconv.FormatFloat(score, 'g', 17, 64), "+"))
	if protocol == 2 {
		v.Kind = resp.Bulk
	}
	return v
}

// zscan has strings for scores in both protocols.
func zscan(r *run, args []string) resp.Value { return formatScores(scores(scan(2))(r, args), 2) }

// zadd refuses a member that occurs twice, of which miniredis sees only the last.
func zadd(r *run, args []string) resp.Value {
	seen := map[string]bool{}
	for i := len(args) - 1; i > 2 && option([]string{"NX", "XX", "GT", "LT", "CH", "INCR"}, 0, args[i-1]) < 0; i -= 2 {
		if seen[args[i]] {
			refuse("ZADD with the same member twice is not supported")
		}
		seen[args[i]] = true
		checkFloat(args[i-1], noFloat)
	}
	last := len(args) - 1
	if option(args[:last-1], 2, "INCR") >= 0 && option(args[:last-1], 2, "NX") < 0 {
		r.checkSum(args[1], args[last-1], args[last])
	}
	return r.pass(args)
}

func zincrby(r *run, args []string) resp.Value {
	checkFloat(args[2], noFloat)
	r.checkSum(args[1], args[2], args[3])
	return r.pass(args)
}

// checkSum rejects the sum of opposite infinities.
func (r *run) checkSum(key, increment, member string) {
	a, _ := strconv.ParseFloat(r.call("ZSCORE", key, member).Text, 64)
	b, _ := strconv.ParseFloat(increment, 64)
	if math.IsNaN(a + b) {
		reject("ERR resulting score is not a number (NaN)")
	}
}

func zrange(r *run, args []string) resp.Value {
	switch {
	case option(args, 4, "BYSCORE") >= 0:
		return bounded(pass)(r, args)
	case option(args, 4, "BYLEX") >= 0:
		return integers(pass)(r, args)
	}
	return integers(pass, 2, 3)(r, args)
}

// zpop returns pairs if it has a count, as in version 3 of the protocol.
func zpop(r *run, args []string) resp.Value {
	reply := r.pass(args)
	if len(args) == 3 && reply.Kind == resp.Array {
		return pairs(reply.Items)
	}
	return reply
}

func pairs(items []resp.Value) resp.Value {
	list := resp.List()
	for pair := range slices.Chunk(items, 2) {
		list.Items = append(list.Items, resp.List(pair...))
	}
	return list
}

// zstore is ZUNIONSTORE and ZINTERSTORE, which leave their destination alone if they fail.
func zstore(r *run, args []string) resp.Value {
	const scratch = "\x00result"
	reply := r.pass(slices.Concat(args[:1], []string{scratch}, args[2:]))
	if reply.Kind != resp.Error {
		r.call("DEL", args[1])
		r.call("RENAME", scratch, args[1])
	}
	return reply
}
