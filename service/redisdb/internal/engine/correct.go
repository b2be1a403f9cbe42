package engine

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// asSet sorts the reply, which miniredis takes from a Go map, and gives it the kind that Redis does.
func asSet(r *run, args []string) resp.Value {
	reply := r.pass(args)
	areIntegers := !slices.ContainsFunc(reply.Items, func(v resp.Value) bool { return itoa(v.Int()) != v.Text })
	slices.SortFunc(reply.Items, func(a, b resp.Value) int {
		if areIntegers { // Redis keeps such a set in this order
			return cmp.Compare(a.Int(), b.Int())
		}
		return cmp.Compare(a.Text, b.Text)
	})
	if reply.Kind == resp.Array && r.protocol == 3 {
		reply.Kind = resp.Set
	}
	return reply
}

// seeded makes the same random choice each time.
func seeded(r *run, args []string) resp.Value {
	r.mini.Seed(1)
	if args[0] == "SPOP" {
		return asSet(r, args)
	}
	return r.pass(args)
}

// copyKey gives the copy of a stream its own content.
func copyKey(r *run, args []string) resp.Value {
	if option(args, 3, "DB") >= 0 {
		refuse("COPY to another database is not supported")
	}
	if args[1] == args[2] {
		reject("ERR source and destination objects are the same")
	}
	reply := r.pass(args)
	if reply.Int() == 1 {
		k := r.read(args[1])
		r.call("DEL", args[2])
		r.write(args[2], k)
	}
	return reply
}

// getrange returns nothing for a negative range that is reversed.
func getrange(r *run, args []string) resp.Value {
	reply := r.pass(args)
	from, to := mustInteger(args[2]), mustInteger(args[3])
	if reply.Kind == resp.Bulk && to < from && from < 0 {
		reply.Text = ""
	}
	return reply
}

// hincrby rejects an overflow, and integers such as 007.
func hincrby(r *run, args []string) resp.Value {
	increment := mustInteger(args[3])
	old := r.call("HGET", args[1], args[2])
	n, ok := integer(old.Text)
	if old.Kind == resp.Bulk && !old.Nil && !ok {
		reject("ERR hash value is not an integer")
	}
	if (n+increment < n) != (increment < 0) {
		reject("ERR increment or decrement would overflow")
	}
	return r.pass(args)
}

// incrbyfloat is INCRBYFLOAT and HINCRBYFLOAT, with the precision of a long double on amd64.
func incrbyfloat(r *run, args []string) resp.Value {
	target := args[1 : len(args)-1]
	get, set, options := "GET", "SET", []string{"KEEPTTL"}
	if args[0] == "HINCRBYFLOAT" {
		get, set, options = "HGET", "HSET", nil
	}
	old := r.call(append([]string{get}, target...)...)
	if old.Kind == resp.Error {
		return old
	}
	if old.Nil {
		old.Text = "0"
	}
	sum := longDouble(old.Text)
	sum.Add(sum, longDouble(args[len(args)-1]))
	text := strings.TrimSuffix(strings.TrimRight(sum.Text('f', 17), "0"), ".")
	if text == "-0" {
		text = "0"
	}
	r.call(slices.Concat([]string{set}, target, []string{text}, options)...)
	return resp.String(text)
}

func longDouble(text string) *big.Float {
	checkFloat(text, noFloat)
	f, _, err := big.ParseFloat(text, 10, 64, big.ToNearestEven)
	if err != nil || f.IsInf() {
		reject(noFloat)
	}
	return f
}

// move returns LMOVE or its like. The destination keeps its own expiry.
func move(do correction) correction {
	return func(r *run, args []string) resp.Value {
		expires := r.call("PEXPIRETIME", args[2])
		reply := do(r, args)
		switch {
		case reply.Kind != resp.Bulk || reply.Nil:
		case expires.Int() > 0:
			r.call("PEXPIREAT", args[2], expires.Text)
		default:
			r.call("PERSIST", args[2])
		}
		return reply
	}
}
