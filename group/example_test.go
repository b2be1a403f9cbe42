package group_test

import (
	"context"
	"fmt"
	"sync"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/group"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Two members share the states of a search. Here the second is a goroutine; normally it is the
// same program on another machine. The example needs a server: nats-server --addr 127.0.0.1
func Example() {
	ctx := context.Background()
	systemOf := func(s trace.Setting) (model.System, error) {
		algorithm, err := model.FindAlgorithm(algos.All(), s.Algo)
		if err != nil {
			return model.System{}, err
		}
		return s.System(algorithm)
	}
	sys, err := systemOf(trace.Setting{Algo: "twophase", Params: map[string]int{"managers": 3}})
	if err != nil {
		panic(err)
	}

	options := group.Options{Server: "nats://127.0.0.1:4222", Secret: group.NewSecret()}
	host, err := group.Listen(2, options)
	if err != nil {
		panic(err)
	}
	var member sync.WaitGroup
	member.Go(func() {
		if err := group.Join(ctx, options, systemOf); err != nil {
			fmt.Println(err)
		}
	})
	defer member.Wait()
	defer host.Close()

	r, err := host.Explore(ctx, sys, explorer.Options{})
	if err != nil {
		panic(err)
	}
	fmt.Println(r.Verdict, "in", r.States, "states")
}
