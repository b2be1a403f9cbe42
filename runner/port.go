package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/sys/hostname"
	"github.com/caulk-go/caulk/runner/internal/mtls"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
)

// port is an HTTP server of the node. Anybody can connect, and send nothing, incomplete requests
// or large ones, or read no answer. So the handler gets only complete requests, and connections and
// memory are limited.
type port struct {
	role    portRole
	handler http.Handler
	log     *nodelog.Log
	hosts   []string // see Config.AllowHosts
	anyHost bool     // a web page cannot reach it by DNS rebinding, or does not need to
	large   slots    // for bodies above smallBody
	conns   connections

	listener net.Listener
	server   *http.Server
	serving  sync.WaitGroup
}

// portRole is what distinguishes the two ports.
type portRole struct {
	label, name string // in metrics, and in the log
	who         mtls.Role
	maxBody     int64
	maxHeader   int
	exposed     string // what anybody can do without TLS, and the cure
}

func peerRole() portRole {
	return portRole{"peers", "the port for agents", mtls.Peers, maxPacket, smallHeader, "send messages as any agent: use --tls-cert, --tls-key and --tls-ca"}
}

func clientRole() portRole {
	return portRole{"clients", "the client port", mtls.Clients, maxBody, maxHeader, "send requests, and read the whole state: use --tls-client-ca"}
}

const (
	smallBody   = 64 << 10  // a body up to this size never waits for others
	largeBodies = 128 << 20 // the total size of the others
)

// newPort returns a port that has no handler yet. It uses TLS unless credentials is nil.
func newPort(n *Node, role portRole, l net.Listener, credentials *mtls.Credentials) *port {
	tcp, _ := l.Addr().(*net.TCPAddr)
	loopback := tcp != nil && tcp.IP.IsLoopback()
	p := &port{
		role: role, log: n.log, hosts: n.c.AllowHosts, anyHost: !loopback || credentials != nil,
		large: make(slots, largeBodies/role.maxBody), conns: connections{limit: maxConns, open: map[net.Conn]bool{}}, listener: l,
	}
	switch {
	case credentials != nil:
		p.listener = credentials.Listen(l, role.who, func(from net.Addr, reason string) { p.refuse(from.String(), "a connection", reason) })
	case role.who == mtls.Peers:
		p.listener = peerListener{l, n.log}
	}
	if role.maxHeader > smallHeader {
		p.listener = headerListener{p.listener, make(slots, maxLargeHeaders)}
	}
	if tcp != nil && !loopback && credentials == nil {
		p.log.Printf("warning: %s listens at %s without TLS, so whoever reaches it can %s", role.name, tcp, role.exposed)
	}
	return p
}

// start starts the server, which runs until close.
func (p *port) start() {
	p.server = &http.Server{
		Handler: p, ConnState: p.conns.stateChanged,
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: answerTimeout + readAnswerTimeout,
		IdleTimeout: time.Hour, MaxHeaderBytes: p.role.maxHeader, ErrorLog: log.New(p, "", 0),
	}
	p.serving.Go(func() {
		if err := p.server.Serve(p.listener); !errors.Is(err, http.ErrServerClosed) {
			p.log.Printf("%s is closed: %v", p.role.name, err)
		}
	})
}

type connKey struct{}

// connOf returns the connection of a request. With TLS, that of a peer is an *mtls.Incoming.
func connOf(r *http.Request) net.Conn { return r.Context().Value(connKey{}).(net.Conn) }

// Write writes an error of the server to the log of the node.
func (p *port) Write(b []byte) (int, error) {
	p.log.PrintOnce(p.role.name, "%s: %s", p.role.name, bytes.TrimSpace(b))
	return len(b), nil
}

func (p *port) close() {
	grace, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if p.server.Shutdown(grace) != nil {
		p.server.Close()
	}
	p.serving.Wait()
}

// refuse counts a refusal, and logs the first for each host and reason.
func (p *port) refuse(from, what, reason string) {
	host, _, _ := net.SplitHostPort(from)
	p.log.PrintOnce(host, "%s from %s is rejected at %s: %s", what, host, p.role.name, reason)
	p.conns.refused.Add(1)
}

// ServeHTTP reads the complete request, and passes it to the handler.
func (p *port) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conn := connOf(r)
	inner := conn
	if limited, ok := conn.(*headerConn); ok {
		defer limited.beginRequest()()
		inner = limited.Conn
	}
	secure, hasTLS := inner.(*mtls.Incoming)
	stranger := hasTLS && !secure.Certified()
	if stranger {
		w.Header().Set("Connection", "close") // so that it never displaces the connection of a client
	}
	if err := p.permit(r, stranger); err != nil {
		p.refuse(r.RemoteAddr, "a request", err.Error())
		fail(w, http.StatusForbidden, err)
		return
	}
	body := http.MaxBytesReader(w, r.Body, p.role.maxBody)
	text, err := io.ReadAll(io.LimitReader(body, smallBody+1))
	if err == nil && len(text) > smallBody {
		if !p.large.take(r.Context()) {
			fail(w, http.StatusServiceUnavailable, ErrBusy)
			return
		}
		defer p.large.release()
		text, err = io.ReadAll(io.MultiReader(bytes.NewReader(text), body))
	}
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		fail(w, http.StatusRequestEntityTooLarge, fmt.Errorf("the body is larger than %d bytes", p.role.maxBody))
	case err != nil:
		fail(w, http.StatusBadRequest, errors.New("the body is incomplete"))
	default:
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
		p.conns.protect(conn)
		answered := sync.OnceFunc(func() { p.conns.answered(conn) })
		defer answered()
		p.handler.ServeHTTP(answerWriter{w, answered}, r)
	}
}

// permit returns an error for a stranger, who has no certificate, unless it is a supervisor. It also
// rejects web pages, including those of sites whose name resolves to this machine (DNS rebinding).
func (p *port) permit(r *http.Request, stranger bool) error {
	isHost := func(name string) bool { return hostname.Same(name, r.Host) }
	isProbe := (r.URL.Path == healthPath || r.URL.Path == readyPath) && r.ContentLength == 0
	switch {
	case stranger && !isProbe:
		return errors.New("the client has shown no certificate")
	case r.Header.Get("Origin") != "":
		return errors.New("requests from web pages are rejected: use another client")
	case !p.anyHost && !hostname.Own(r.Host) && !slices.ContainsFunc(p.hosts, isHost):
		return fmt.Errorf("the host name %.100q is not allowed: use 127.0.0.1, or start the node with --allow-host", hostname.Of(r.Host))
	}
	return nil
}

// answerWriter reports when the answer begins. From then on, the node waits for the client.
type answerWriter struct {
	http.ResponseWriter
	begins func()
}

// Write implements io.Writer.
func (w answerWriter) Write(b []byte) (int, error) {
	w.begins()
	return w.ResponseWriter.Write(b)
}
