// Package pubsub checks GossipSub of libp2p: each of three nodes must come to know that the others have subscribed to a topic.
package pubsub

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/caulk-go/caulk/sim"
)

// The late end of an old connection erases the subscriptions of a peer that has started again: see docs/findings.md.
func TestForgottenSubscriber(t *testing.T) {
	r, err := sim.Explore(t, sim.Options{Isolate: true}, gossip)
	hasRestart := strings.Contains(r.Text, "starts again")
	if err != nil || r.Property != "all know each other's subscriptions" || !hasRestart {
		t.Fatalf("the forgotten subscriber is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

const size = 3

func gossip(w *sim.World) {
	nodes := sim.Start(w, size, func(n *sim.Node) (*subscriber, error) {
		number := int(n.ID)
		s, err := subscribe(context.Background(), number, libp2p.ListenAddrs(simulated(number).Addrs...))
		if err != nil {
			return nil, err
		}
		for other := 1; other <= size; other++ {
			if other != number {
				go s.stayConnected(simulated(other))
			}
		}
		return s, nil
	})
	nodes.Action("publish", 4, func(_ *sim.Node, s *subscriber, arg int) {
		s.topic.Publish(context.Background(), fmt.Append(nil, arg))
	})
	w.Eventually("all know each other's subscriptions", func() error {
		return nodes.Each(func(_ *sim.Node, s *subscriber) error {
			if known := len(s.topic.ListPeers()); known < size-1 {
				return fmt.Errorf("it is connected to %d peers, but lists %d as subscribers", len(s.Network().Peers()), known)
			}
			return nil
		})
	})
}

// subscriber is a host that has subscribed to the topic.
type subscriber struct {
	host.Host
	topic *pubsub.Topic
	inbox *pubsub.Subscription
}

// subscribe starts a host. Its number gives it the same identity at each start.
func subscribe(ctx context.Context, number int, options ...libp2p.Option) (*subscriber, error) {
	h, err := libp2p.New(append(options, libp2p.Identity(keyOf(number)))...)
	if err != nil {
		return nil, err
	}
	router, err := pubsub.NewGossipSub(ctx, h)
	if err != nil {
		return nil, err
	}
	s := &subscriber{Host: h}
	s.topic, err = router.Join("weather")
	if err != nil {
		return nil, err
	}
	s.inbox, err = s.topic.Subscribe()
	return s, err
}

// stayConnected dials a peer whenever there is no connection to it.
func (s *subscriber) stayConnected(to peer.AddrInfo) {
	for ticks := time.Tick(time.Second); ; <-ticks {
		s.Connect(context.Background(), to)
	}
}

func keyOf(number int) crypto.PrivKey {
	seed := make([]byte, ed25519.SeedSize)
	seed[0] = byte(number)
	return must(crypto.UnmarshalEd25519PrivateKey(ed25519.NewKeyFromSeed(seed)))
}

// at returns the identity of a number, with an address.
func at(number int, address multiaddr.Multiaddr) peer.AddrInfo {
	return peer.AddrInfo{ID: must(peer.IDFromPrivateKey(keyOf(number))), Addrs: []multiaddr.Multiaddr{address}}
}

func simulated(number int) peer.AddrInfo {
	return at(number, multiaddr.StringCast(fmt.Sprintf("/ip4/127.0.1.%d/tcp/4001", number)))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
