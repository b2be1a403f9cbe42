package peers

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// receiver starts agent 2, and returns a reverse proxy for its port.
func receiver(t *testing.T) (*runner.Node, http.Handler) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	n := start(t, runner.Config{System: mirrors(), Self: 2, Storage: &memory{}, Listener: l})
	return n, httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: l.Addr().String()})
}

// sender starts agent 1, whose packets go to a handler.
func sender(t *testing.T, h http.HandlerFunc) *runner.Node {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return start(t, runner.Config{
		System:  mirrors(),
		Self:    1,
		Storage: &memory{},
		Peers:   map[model.ID]string{2: server.Listener.Addr().String()},
		Log:     func(line string) { t.Log(line) },
	})
}

// exchange sends some texts, each after the one before has arrived.
func exchange(t *testing.T, one, two *runner.Node) {
	t.Helper()
	for _, text := range []string{"first", "second", "third"} {
		check(t, one.Send(t.Context(), text))
		awaitText(t, two, text)
	}
}

// The program's own server passes packets to Node.Receive, and confirms them with 200 and its usual
// body. It relies on that counting as a delivery. No message is lost.
func TestOwnServerConfirmsWithABody(t *testing.T) {
	two := start(t, runner.Config{System: mirrors(), Self: 2, Storage: &memory{}})
	one := sender(t, func(w http.ResponseWriter, r *http.Request) {
		packet, err := io.ReadAll(r.Body)
		if err == nil {
			err = two.Receive(packet)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, `{"ok":true}`)
	})
	exchange(t, one, two)
}

// A proxy redirects with 307, and loses every other response. It relies on the node following that
// redirect, and repeating a packet after a 502.
func TestProxyRedirectsAndFails(t *testing.T) {
	two, proxy := receiver(t)
	var packets atomic.Int32
	one := sender(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path != "/peer":
			http.Redirect(w, r, "/peer", http.StatusTemporaryRedirect)
		case packets.Add(1)%2 == 0:
			proxy.ServeHTTP(httptest.NewRecorder(), r)
			http.Error(w, "bad gateway", http.StatusBadGateway)
		default:
			proxy.ServeHTTP(w, r)
		}
	})
	exchange(t, one, two)
}

// A proxy limits the size of a body. It relies on the node giving up a message above 16 MiB that is
// rejected, which a lossy system allows, so that later messages still arrive.
func TestRejectedHugeMessageHoldsUpNoOthers(t *testing.T) {
	two, proxy := receiver(t)
	var hasRejected atomic.Bool
	one := sender(t, func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength <= 1<<19 {
			proxy.ServeHTTP(w, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body)
		http.Error(w, "too large", http.StatusRequestEntityTooLarge)
		hasRejected.Store(true)
	})
	check(t, one.Send(t.Context(), strings.Repeat("x", 17<<20)))
	deadline := time.Now().Add(patience)
	for !hasRejected.Load() {
		if time.Now().After(deadline) {
			t.Fatal("the huge message was not sent")
		}
		time.Sleep(5 * time.Millisecond)
	}
	exchange(t, one, two)
}
