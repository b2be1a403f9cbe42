package cluster_test

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/model"
)

// A replicated store runs on three nodes in this process, while a client sends requests.
func Example() {
	mark7, err := model.FindAlgorithm(algos.All(), "mark7")
	if err != nil {
		panic(err)
	}
	sys, err := mark7.System(model.Config{Params: mark7.Deployed})
	if err != nil {
		panic(err)
	}
	dir, err := os.MkdirTemp("", "cluster")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)

	r, err := cluster.Run(context.Background(), cluster.Options{System: sys, Dir: dir, Clients: 1, Duration: time.Second})
	if err != nil {
		panic(err)
	}
	fmt.Println(r.Agents, "nodes:", r.Verdict)
}
