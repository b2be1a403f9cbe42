package stateset

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"
)

// A Network behaves like a sorted list with an element for each copy, and has its JSON.
func TestNetwork(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var net Network
	var list []uint32
	for range 1000 {
		want, _ := json.Marshal(list)
		got, err := json.Marshal(net)
		if err != nil || string(got) != string(want) {
			t.Fatalf("the JSON is %s, %v; want %s", got, err, want)
		}
		var read Network
		if err := json.Unmarshal(want, &read); err != nil || !slices.Equal(read, net) {
			t.Fatalf("%s is read as %v, %v; want %v", want, read, err, net)
		}
		m := uint32(r.IntN(5))
		i, found := slices.BinarySearch(list, m)
		if net.Total() != len(list) || (net.Count(m) > 0) != found {
			t.Fatalf("%v has %d messages, and %d copies of %d", list, net.Total(), net.Count(m), m)
		}
		if found && r.IntN(5) < 3 {
			net, list = net.Take(m), slices.Delete(list, i, i+1)
		} else {
			net, list = net.Add(m), slices.Insert(list, i, m)
		}
	}
}
