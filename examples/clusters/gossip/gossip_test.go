// Package gossip checks github.com/hashicorp/memberlist, which uses UDP and TCP, and github.com/hashicorp/serf on top of it.
package gossip

import (
	"fmt"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/caulk-go/caulk/sim"
)

// tag is the metadata of a member.
type tag struct{ text string }

func (t *tag) NodeMeta(int) []byte           { return []byte(t.text) }
func (*tag) NotifyMsg([]byte)                {}
func (*tag) GetBroadcasts(_, _ int) [][]byte { return nil }
func (*tag) LocalState(bool) []byte          { return nil }
func (*tag) MergeRemoteState([]byte, bool)   {}

func TestMemberlist(t *testing.T) {
	sim.Check(t, sim.Options{Duration: 15 * time.Second, Recovery: 3 * time.Minute, Executions: 1000}, func(w *sim.World) {
		hosts := []string{"127.0.1.1", "127.0.1.2", "127.0.1.3"}
		var lists [3]*memberlist.Memberlist
		var tags [3]tag
		for i := range hosts {
			w.Node(func(n *sim.Node) {
				c := memberlist.DefaultLANConfig()
				c.BindAddr, c.LogOutput, c.Delegate, c.EnableCompression = n.IP, w.Log, &tags[i], false
				list, err := memberlist.Create(c)
				if err != nil {
					panic(err)
				}
				lists[i] = list
				go func() { // memberlist does not heal a partition after its members have declared each other dead
					for ; ; time.Sleep(5 * time.Second) {
						if list.NumMembers() < len(hosts) {
							list.Join(hosts)
						}
					}
				}()
			})
		}
		var updating [3]sync.Mutex // of two concurrent calls of UpdateNode, the one with the older tag can win
		w.Action("update", 8, func(n *sim.Node, arg int) {
			updating[n.ID-1].Lock()
			defer updating[n.ID-1].Unlock()
			tags[n.ID-1].text = fmt.Sprint(arg)
			lists[n.ID-1].UpdateNode(time.Second)
		})
		w.Eventually("all know the tags of all", func() error {
			want := map[string]string{"node1": tags[0].text, "node2": tags[1].text, "node3": tags[2].text}
			for i, list := range lists {
				got := map[string]string{}
				for _, member := range list.Members() {
					got[member.Name] = string(member.Meta)
				}
				if !maps.Equal(got, want) {
					return fmt.Errorf("node %d sees %v, not %v", i+1, got, want)
				}
			}
			return nil
		})
	})
}
