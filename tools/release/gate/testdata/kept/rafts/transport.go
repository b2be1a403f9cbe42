package rafts

import (
	"errors"
	"net"
	"net/rpc"
	"sync"
	"time"
)

const callTimeout = time.Second

// peer is a connection to another node, which is opened again after an error.
type peer struct {
	address string
	mu      sync.Mutex
	client  *rpc.Client
}

func (p *peer) connect() (*rpc.Client, error) {
	p.mu.Lock()
	client := p.client
	p.mu.Unlock()
	if client != nil {
		return client, nil
	}
	conn, err := net.DialTimeout("tcp", p.address, callTimeout)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.client == nil {
		p.client = rpc.NewClient(conn)
	} else {
		conn.Close()
	}
	return p.client, nil
}

func (p *peer) call(method string, request Request) (Reply, error) {
	client, err := p.connect()
	if err != nil {
		return Reply{}, err
	}
	reply := new(Reply)
	select {
	case call := <-client.Go("Raft."+method, request, reply, make(chan *rpc.Call, 1)).Done:
		err = call.Error
	case <-time.After(callTimeout):
		err = errors.New("no reply")
	}
	if err == nil {
		return *reply, nil
	}
	client.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.client == client {
		p.client = nil
	}
	return Reply{}, err
}

func serve(address string, n *Node) error {
	server := rpc.NewServer()
	if err := server.RegisterName("Raft", handlers{n}); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", address)
	if err == nil {
		go server.Accept(listener)
	}
	return err
}

// handlers has the methods for net/rpc.
type handlers struct{ n *Node }

func (h handlers) Vote(r Request, reply *Reply) error { return h.answer(r, reply, h.n.vote) }

func (h handlers) Append(r Request, reply *Reply) error {
	return h.answer(r, reply, h.n.appendEntries)
}

func (h handlers) answer(r Request, reply *Reply, handle func(Request) bool) error {
	h.n.mu.Lock()
	defer h.n.mu.Unlock()
	h.n.see(r.Term)
	reply.Term = h.n.state.Term
	reply.OK = r.Term == reply.Term && handle(r)
	return nil
}
