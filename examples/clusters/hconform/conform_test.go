// Package hconform holds the unmodified hashicorp/raft to caulk's model of Raft, one server at a
// time. It needs only go test: see docs/algorithms/conform.md.
package hconform

import (
	"testing"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/conform"
)

type node = conform.Node[raft.Server, raft.Body]

func TestWholeSteps(t *testing.T) {
	create := func(t *testing.T, id model.ID) node { return newServer(t, id) }
	conform.Check(t, system(), create, conform.Options{})
}

// The library saves a vote in two writes (its issue 661). After a crash between them, the vote of
// an earlier term counts for the new one.
func TestTornVote(t *testing.T) {
	create := func(t *testing.T, id model.ID) node { return crashing{newServer(t, id)} }
	conform.Check(t, system(), create, conform.Options{WantDifference: "crashes after 2 writes"})
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
