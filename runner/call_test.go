package runner

import (
	"context"
	"errors"
	"testing"
)

// lateContext delays a caller just before it begins to wait, as a busy machine can.
type lateContext struct {
	context.Context
	meanwhile func()
}

func (c lateContext) Done() <-chan struct{} {
	c.meanwhile()
	return c.Context.Done()
}

// withLateCallers lets node 1 handle each request and end, all before the caller begins to wait.
// A select chooses at random among its ready cases, so a single round could pass by luck.
func (r *rack) withLateCallers(request func(ctx context.Context, n *Node)) {
	ctx := lateContext{r.t.Context(), func() { r.kill(1) }} // kill first lets the node become idle
	for range 30 {
		request(ctx, r.nodes[1].Load())
		if r.nodes[1].Load() != nil {
			r.t.Fatal("the node was not killed during the request")
		}
		r.start(1)
	}
}

func TestAReplyOutweighsALaterStop(t *testing.T) {
	inRack(t, tills(t), func(r *rack) {
		var total coin
		r.withLateCallers(func(ctx context.Context, n *Node) {
			total++
			reply, err := n.Call(ctx, coin(1))
			if err != nil || reply != total {
				r.t.Fatalf("got %v, %v, want %d", reply, err, total)
			}
		})
	})
}

func TestARefusalOutweighsALaterStop(t *testing.T) {
	inRack(t, tills(t), func(r *rack) {
		_, err := r.nodes[1].Load().Call(r.t.Context(), coin(5000)) // fills the till
		if err != nil {
			r.t.Fatal(err)
		}
		r.withLateCallers(func(ctx context.Context, n *Node) {
			err := n.Input(ctx, "drop in")
			if !errors.Is(err, ErrDisabled) {
				r.t.Fatalf("got %v, want ErrDisabled", err)
			}
		})
	})
}
