// Package gossip checks github.com/hashicorp/memberlist, which uses UDP and TCP, and github.com/hashicorp/serf on top of it.
package gossip

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// tag is the metadata of a member.
type tag struct{ text string }

func (t *tag) NodeMeta(int) []byte           { return []byte(t.text) }
func (*tag) NotifyMsg([]byte)                {}
func (*tag) GetBroadcasts(_, _ int) [][]byte { return nil }
func (*tag) LocalState(bool) []byte          { return nil }
func (*tag) MergeRemoteState([]byte, bool)   {}

var hosts = []string{"127.0.1.1", "127.0.1.2", "127.0.1.3"}

func TestMemberlist(t *testing.T) {
	sim.Check(t, sim.Options{Duration: 15 * time.Second, Recovery: 3 * time.Minute, Executions: 1000}, func(w *sim.World) {
		var tags [3]tag
		members := sim.Start(w, 3, func(n *sim.Node) (*member, error) { return startMember(n, &tags[n.ID-1]) })
		workload.Replicas[*member]{Change: (*member).setTag, State: (*member).tags, Times: 8}.AddTo(members)
	})
}

type member struct {
	list     *memberlist.Memberlist
	tag      *tag
	updating sync.Mutex // of two concurrent calls of UpdateNode, the one with the older tag can win
}

func startMember(n *sim.Node, t *tag) (*member, error) {
	c := memberlist.DefaultLANConfig()
	c.BindAddr, c.Delegate, c.EnableCompression = n.IP, t, false
	list, err := memberlist.Create(c)
	if err != nil {
		return nil, err
	}
	go func() { // memberlist does not heal a partition after its members have declared each other dead
		for ; ; time.Sleep(5 * time.Second) {
			if list.NumMembers() < len(hosts) {
				list.Join(hosts)
			}
		}
	}()
	return &member{list: list, tag: t}, nil
}

func (m *member) setTag(arg int) error {
	m.updating.Lock()
	defer m.updating.Unlock()
	m.tag.text = fmt.Sprint(arg)
	return m.list.UpdateNode(time.Second)
}

func (m *member) tags() (string, error) {
	tags := map[string]string{}
	for _, other := range m.list.Members() {
		tags[other.Name] = string(other.Meta)
	}
	if len(tags) < len(hosts) || tags[m.list.LocalNode().Name] != m.tag.text {
		return "", fmt.Errorf("it has the tag %q, and sees %v", m.tag.text, tags)
	}
	return fmt.Sprint(tags), nil
}
