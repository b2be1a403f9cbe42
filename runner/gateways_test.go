package runner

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

	"github.com/caulk-go/caulk/model"
)

// postEach sends texts from agent 1 to agent 2 by a server. Each must arrive once, before the next is sent.
func postEach(t *testing.T, two *Node, server http.HandlerFunc, texts ...string) {
	one := startPostman(t, model.Of(postman{}), Config{Self: 1, Peers: map[model.ID]string{2: serverOf(t, server)}})
	for i, text := range texts {
		postThrough(t, one, text, 2)
		awaitNotes(t, two, strings.Join(texts[:i+1], ""))
	}
}

// The proxy redirects with 307, and loses every other response.
func TestAProxyThatRedirectsAndFails(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	two := startPostman(t, model.Of(postman{}), Config{Self: 2, Listener: listener})
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: listener.Addr().String()})
	var requests atomic.Int32
	postEach(t, two, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path != "/peer":
			http.Redirect(w, r, "/peer", http.StatusTemporaryRedirect)
		case requests.Add(1)%2 == 0:
			proxy.ServeHTTP(httptest.NewRecorder(), r)
			http.Error(w, "bad gateway", http.StatusBadGateway)
		default:
			proxy.ServeHTTP(w, r)
		}
	}, "a", "b", "c")
}

// gateway is a user's server, which answers each error of a node with a status of its own choice.
func gateway(n *Node, status int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		packet, err := io.ReadAll(r.Body)
		if err == nil {
			err = n.Receive(packet)
		}
		switch {
		case err == nil:
		case status == http.StatusBadRequest:
			http.Error(w, err.Error(), status)
		default:
			w.WriteHeader(status)
		}
	}
}

func TestAServerThatHidesItsErrors(t *testing.T) {
	for _, status := range []int{http.StatusInternalServerError, http.StatusBadGateway, http.StatusServiceUnavailable} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			t.Parallel()
			two := startPostman(t, model.Of(postman{}), Config{Self: 2})
			postEach(t, two, gateway(two, status), "a", "b", "c")
		})
	}
}

func TestAServerGetsMessagesOfAllSizes(t *testing.T) {
	two := startPostman(t, model.Of(postman{}), Config{Self: 2})
	postEach(t, two, gateway(two, http.StatusBadRequest), "a", strings.Repeat("b", 100_000), strings.Repeat("c", 3_000_000), "d")
}
