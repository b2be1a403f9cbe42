// Command lock is a lock service.
package main

import (
	"fmt"
	"os"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/model"
)

// noStaleWrite compares the file before and after each move.
func noStaleWrite(before, after model.View) error {
	old, written := model.StateOf[file](before, 2).Token, model.StateOf[file](after, 2).Token
	if written < old {
		return fmt.Errorf("the write with token %d came after that with token %d", written, old)
	}
	return nil
}

// nobodyWaits checks the states in which nothing more can happen.
func nobodyWaits(v model.View) error {
	if waiting := model.StateOf[lock](v, 1).Waiting; len(waiting) > 0 && !v.Crashed(1) {
		return fmt.Errorf("client %d waits for ever", waiting[0])
	}
	return nil
}

func bothWrite(v model.View) bool { return model.StateOf[file](v, 2).Token == 2 }

// system is the server, the storage and two clients, as agents 1 to 4.
func system(times int) model.System {
	c := model.Named("client", model.Of(client{times}))
	return model.System{
		Agents: []model.Node{model.Named("server", model.Of(server{})), model.Named("storage", model.Of(storage{})), c, c},
		Bodies: []any{
			message{Type: "Acquire"}, message{Type: "Granted"}, message{Type: "Release"},
			message{Type: "Write"}, message{Type: "Written"}, message{Type: "Refused"},
		},
		Properties: []model.Property{
			model.EveryStep("no stale write", noStaleWrite),
			model.AtEnd("nobody waits for ever", nobodyWaits),
			model.Sometimes("both clients write", bothWrite),
		},
	}
}

func main() {
	os.Exit(cli.Main([]model.Algorithm{{
		Name:     "lock",
		Summary:  "a lock service",
		Params:   []model.Param{{Name: "times", Doc: "how often each client writes", Default: 1, Min: 1, Max: 1000}},
		Deployed: map[string]int{"times": 1000}, // on a real network
		Make:     func(c model.Config) model.System { return system(c.Params["times"]) },
	}}))
}
