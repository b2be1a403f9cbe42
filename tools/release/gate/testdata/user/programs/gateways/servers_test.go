package gateways

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// pay sends three amounts through a user's server, which calls onError if Node.Receive fails. Each
// amount must arrive exactly once.
func pay(t *testing.T, onError func(http.ResponseWriter, error)) {
	t.Helper()
	two := receiver(t, t.TempDir())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		packet, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := two.Receive(packet); err != nil {
			onError(w, err)
		}
	}))
	t.Cleanup(server.Close)
	peers := map[model.ID]string{2: server.Listener.Addr().String()}
	one := start(t, runner.Config{Self: 1, Data: t.TempDir(), Peers: peers})
	sum := 0
	for _, amount := range []int{1, 10, 100} {
		check(t, one.Send(t.Context(), amount))
		sum += amount
		awaitSum(t, two, sum)
	}
}

// The system is lossy, so the server only logs an invalid packet.
func TestGatewayOnlyLogsErrors(t *testing.T) {
	pay(t, func(_ http.ResponseWriter, err error) { t.Log(err) })
}

// The server answers each error of its backend with 502, and keeps the details to itself.
func TestGatewayAnswersErrorsWith502(t *testing.T) {
	pay(t, func(w http.ResponseWriter, _ error) { http.Error(w, "bad gateway", http.StatusBadGateway) })
}

// The server answers errors with 500, and without a body.
func TestGatewayAnswersErrorsWith500(t *testing.T) {
	pay(t, func(w http.ResponseWriter, _ error) { w.WriteHeader(http.StatusInternalServerError) })
}

// An alert relies on a healthy peer sending no invalid packet.
func TestGatewayCountsNoInvalidPacket(t *testing.T) {
	var invalid atomic.Int32
	pay(t, func(w http.ResponseWriter, err error) {
		invalid.Add(1)
		http.Error(w, err.Error(), http.StatusBadRequest)
	})
	if count := invalid.Load(); count > 0 {
		t.Errorf("%d packets were invalid", count)
	}
}
