package runner

import (
	"context"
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

// The node serves a request and ends, all before the caller begins to wait for the result.
func TestAResultOutweighsALaterStop(t *testing.T) {
	inRack(t, tills(t), func(r *rack) {
		ctx := lateContext{r.t.Context(), func() { r.kill(1) }} // kill first lets the node become idle

		// A select chooses at random among its ready cases, so a single round could pass by luck.
		for round := range 30 {
			err := r.nodes[1].Load().Input(ctx, "drop in")
			if err != nil {
				r.t.Fatalf("round %d: %v", round, err)
			}
			if r.nodes[1].Load() != nil {
				r.t.Fatal("the node was not killed during the request")
			}
			r.start(1)
		}
	})
}
