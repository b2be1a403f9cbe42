package runner

import (
	"context"
	"errors"
	"net/http"

	"github.com/caulk-go/caulk/runner/internal/clientapi"
	"github.com/caulk-go/caulk/runner/internal/port"
)

func newClientPort(n *Node) *port.Port {
	credentials := n.credentials
	if n.c.TLS.ClientCA == "" {
		credentials = nil
	}
	p := port.New(port.Clients(), n.c.Clients, credentials, n.c.AllowHosts, n.log)
	p.Handler = n.api.Routes()
	return p
}

// Monitor returns a handler for GET /metrics, /healthz and /readyz, for a server of the program.
// They are as on the port [Config].Clients, but the handler checks no access.
func (n *Node) Monitor() http.Handler { return n.api.MonitorRoutes() }

func newClientAPI(n *Node) *clientapi.API {
	return clientapi.New(clientapi.Backend{
		Propose: n.Propose, Input: n.Input, Ask: n.Ask, Status: n.statusForHTTP, StatusOf: httpStatusOf,
		Health: n.health, Probe: n.probe, Expose: n.expose,
		MaxState: n.c.MaxState, StateBytes: &n.vitals.stateBytes, Log: n.log,
	})
}

func (n *Node) statusForHTTP(ctx context.Context, hasState bool) (any, error) {
	s, err := n.status(ctx, hasState)
	if hasState {
		return s, err
	}
	return struct {
		*Status
		State string `json:"state,omitempty"` // hides the field of Status
	}{Status: s}, err
}

func httpStatusOf(err error) int {
	switch {
	case errors.Is(err, errClient):
		return http.StatusBadRequest
	case errors.Is(err, ErrDisabled), errors.Is(err, ErrReplaced):
		return http.StatusConflict
	case errors.Is(err, ErrBusy), errors.Is(err, ErrStopped):
		return http.StatusServiceUnavailable
	}
	return http.StatusInternalServerError
}
