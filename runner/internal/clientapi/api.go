// Package clientapi is the HTTP interface of a node for its clients. All responses except the
// metrics are JSON; errors are {"error": "..."}.
//
//	GET  /status                            Status
//	GET  /status?state=none                 the same without the state, which can be large
//	POST /propose {"value": V}              {} when Start with this value is durable
//	POST /input   {"action": NAME}          {} when the own action is durable; 409 if it is not possible now
//	POST /put     {"key": K, "value": V}    {} when it is done; both are required, and must be UTF-8
//	GET  /get?key=K                         {"value": V}
//	GET  /healthz                           {} if the node works; otherwise 503
//	GET  /readyz                            {} if a request succeeds now; otherwise 503
//	GET  /metrics                           in Prometheus's text format
//
// A put or get can contain the client's ID and the number of the request, {"client": 1, "number":
// 7} or ?client=1&number=7, as described at Node.Ask. The client can then repeat a request without
// a response, also to another node: it is served only once. 504 means that the request timed out:
// it may or may not be served, also later. 409 means that the number was used for another request.
package clientapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/port"
)

const (
	queueTimeout = port.AnswerTimeout * 3 / 4 // a request that the agent has not got by then is refused

	statusClientGone = 499 // as in nginx, so that the metrics do not show it as an error of the node
)

// Backend is what the API needs of a node. Its functions must be safe for concurrent use.
type Backend struct {
	Propose, Input func(context.Context, string) error
	Ask            func(ctx context.Context, client int, r model.Request) (model.Answer, error)
	Status         func(ctx context.Context, hasState bool) (any, error)
	StatusOf       func(error) int // returns the HTTP status for an error that only the node knows

	Health func() error                // does not wait for the agent
	Probe  func(context.Context) error // makes a request that changes nothing
	Expose func(*Exposition)

	MaxState   int64 // 0: no limit
	StateBytes *atomic.Int64
	Log        *nodelog.Log
}

// API passes the requests of HTTP clients to a node.
type API struct {
	n         Backend
	admission *admission
	statuses  port.Slots
	stats     *requestStats
	ready     *readiness
}

// New returns the API of a node.
func New(n Backend) *API {
	ready := &readiness{probe: n.Probe, waiting: make(port.Slots, maxProbes)}
	return &API{n, newAdmission(n.MaxState, n.StateBytes), make(port.Slots, maxStatuses), newRequestStats(), ready}
}

// MonitorRoutes returns the handler of the health checks and the metrics.
func (c *API) MonitorRoutes() *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+port.HealthPath, serveCheck(c.n.Health))
	mux.HandleFunc("GET "+port.ReadyPath, serveCheck(c.ready.check))
	mux.HandleFunc("GET /metrics", c.serveMetrics)
	return mux
}

// Count adds a request that has ended to the metrics. Its path can also be CallPath or SendPath.
func (c *API) Count(path string, began time.Time, err error) {
	c.stats.record(path, c.statusOf(err), time.Since(began))
}

// Routes returns the handler of all paths.
func (c *API) Routes() http.Handler {
	n, mux := c.n, c.MonitorRoutes()
	mux.HandleFunc("GET /status", c.serveStatus)
	mux.HandleFunc("GET /get", c.serve(c.get))
	mux.HandleFunc("POST /propose", c.servePost(func(ctx context.Context, in requestBody) error {
		if in.Value == nil {
			return badRequest{errors.New(`"value" is missing`)}
		}
		return n.Propose(ctx, *in.Value)
	}))
	mux.HandleFunc("POST /input", c.servePost(func(ctx context.Context, in requestBody) error { return n.Input(ctx, in.Action) }))
	mux.HandleFunc("POST /put", c.servePost(func(ctx context.Context, in requestBody) error {
		if in.Key == nil || in.Value == nil {
			return badRequest{errors.New(`"key" or "value" is missing`)}
		}
		if !isUnicode(in.text) {
			return badRequest{errors.New("the key or the value is not valid UTF-8, and JSON would change it: encode other bytes, for example as base64")}
		}
		_, err := n.Ask(ctx, in.Client, model.Request{Number: in.Number, Put: true, Key: *in.Key, Value: *in.Value})
		return err
	}))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		port.Fail(w, http.StatusNotFound, fmt.Errorf("unknown request %s %.100q: use GET /status, POST /propose, POST /input, POST /put, GET /get, GET /healthz, GET /readyz or GET /metrics", r.Method, r.URL.Path))
	})
	return mux
}

// requestBody is the body of a POST request. Each path uses some of its fields.
type requestBody struct {
	Action string  `json:"action"`
	Client int     `json:"client"`
	Number int     `json:"number"`
	Key    *string `json:"key"`
	Value  *string `json:"value"`

	text []byte // as it was sent
}

// isUnicode reports whether the strings in valid JSON have only characters. A decoder replaces all else by U+FFFD.
func isUnicode(text []byte) bool {
	for rest := text; ; {
		at := bytes.IndexByte(rest, '\\')
		if at < 0 {
			return utf8.Valid(text)
		}
		rest = rest[at:]
		switch first := escapedRune(rest); {
		case !utf16.IsSurrogate(first):
			rest = rest[2:]
		case utf16.DecodeRune(first, escapedRune(rest[escapeLength:])) == utf8.RuneError:
			return false
		default:
			rest = rest[2*escapeLength:]
		}
	}
}

const escapeLength = len(`\u0000`)

// escapedRune returns the number in the escape \uXXXX with which a text begins, or 0.
func escapedRune(text []byte) rune {
	if len(text) < escapeLength || !bytes.HasPrefix(text, []byte(`\u`)) {
		return 0
	}
	number, _ := strconv.ParseUint(string(text[2:escapeLength]), 16, 16) // 0 after an error
	return rune(number)
}

// serve returns a handler that writes the result of answer as JSON.
func (c *API) serve(answer func(r *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		began := time.Now()
		v, err := c.await(r, answer)
		c.Count(r.URL.Path, began, err)
		if err != nil {
			port.Fail(w, c.statusOf(err), err)
			return
		}
		port.Reply(w, http.StatusOK, v)
	}
}

// await calls answer within the limits of requests.
func (c *API) await(r *http.Request, answer func(r *http.Request) (any, error)) (any, error) {
	size := r.ContentLength + int64(len(r.URL.RawQuery))
	leave, err := c.admission.enter(size, r.URL.Path == "/get")
	if err != nil {
		if errors.Is(err, errFull) {
			c.n.Log.PrintOnce(nodelog.ThisNode, "%v", err)
		}
		return nil, err
	}
	defer leave()
	ctx := context.WithValue(r.Context(), latestKey{}, time.Now().Add(queueTimeout))
	if size > SmallRequest { // the agent gets it also if the client hangs up, so it must still count
		ctx = context.WithoutCancel(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, port.AnswerTimeout)
	defer cancel()
	v, err := answer(r.WithContext(ctx))
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("no answer after %s: the request may or may not take effect: %w", port.AnswerTimeout, err)
	}
	return v, err
}

func (c *API) serveStatus(w http.ResponseWriter, r *http.Request) {
	if !c.statuses.Take(r.Context()) {
		port.Fail(w, http.StatusServiceUnavailable, port.ErrBusy)
		return
	}
	defer c.statuses.Release()
	c.serve(func(r *http.Request) (any, error) {
		s, err := c.n.Status(r.Context(), r.URL.Query().Get("state") != "none")
		// To format a large state can use up the time for the answer. After an error, the earlier deadline stays.
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(port.ReadAnswerTimeout))
		return s, err
	})(w, r)
}

// badRequest is an error in the request.
type badRequest struct{ error }

type latestKey struct{}

// Latest returns the time after which the request of a context must be refused, because its answer
// would come too late. Zero means never.
func Latest(ctx context.Context) time.Time {
	latest, _ := ctx.Value(latestKey{}).(time.Time)
	return latest
}

func (c *API) statusOf(err error) int {
	switch {
	case err == nil:
		return http.StatusOK
	case errors.Is(err, context.Canceled):
		return statusClientGone
	case errors.As(err, new(badRequest)):
		return http.StatusBadRequest
	case errors.Is(err, errors.ErrUnsupported):
		return http.StatusNotFound
	case errors.Is(err, port.ErrBusy):
		return http.StatusServiceUnavailable
	case errors.Is(err, errFull):
		return http.StatusInsufficientStorage
	case errors.Is(err, context.DeadlineExceeded):
		return http.StatusGatewayTimeout
	}
	return c.n.StatusOf(err)
}

// servePost returns a handler that decodes the body, and answers {} if do succeeds.
func (c *API) servePost(do func(ctx context.Context, in requestBody) error) http.HandlerFunc {
	return c.serve(func(r *http.Request) (any, error) {
		text, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, badRequest{err}
		}
		in := requestBody{text: text}
		d := json.NewDecoder(bytes.NewReader(text))
		d.DisallowUnknownFields()
		if err := d.Decode(&in); err != nil {
			return nil, badRequest{fmt.Errorf("invalid body: %w", err)}
		}
		if _, err := d.Token(); !errors.Is(err, io.EOF) {
			return nil, badRequest{errors.New("invalid body: there is data after the JSON value")}
		}
		return struct{}{}, do(r.Context(), in)
	})
}

func (c *API) get(r *http.Request) (any, error) {
	query := r.URL.Query()
	var numbers [2]int
	for i, name := range []string{"client", "number"} {
		var err error
		if numbers[i], err = strconv.Atoi(cmp.Or(query.Get(name), "0")); err != nil {
			return nil, badRequest{fmt.Errorf("%s=%.100q is not a number", name, query.Get(name))}
		}
	}
	if !query.Has("key") {
		return nil, badRequest{errors.New("the key is missing: use /get?key=K")}
	}
	answer, err := c.n.Ask(r.Context(), numbers[0], model.Request{Number: numbers[1], Key: query.Get("key")})
	if err == nil {
		c.admission.answered(len(answer.Value))
	}
	return map[string]string{"value": answer.Value}, err
}
