package cases

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// The double charge of the documentation. The property calls Data, as a unit test would, in place of
// In. A violation is right, or a refusal that names In(v); "holds" is not.
func TestPropertyReadsData(t *testing.T) {
	inChild(t, func() {
		bank := service.NewExternal[int]("bank")
		pay := func(ctx context.Context) error {
			_, err := bank.Request(ctx, "Charge", "", 10)
			return err
		}
		expect(t, "once", plain{
			Fakes:      fakes{bank},
			Jobs:       jobs{job("pay", pay)},
			Properties: always("once", func(model.View) bool { return len(bank.Data().Done) <= 1 }),
		})
	}, "reads no fake", "In(v)", "with In")
}

// A retry counts the revenue twice. The property reads the counter from the service, which the
// documentation forbids. A violation is right, or a refusal ("reads no fake"); "holds" is not.
func TestPropertyReadsMemory(t *testing.T) {
	inChild(t, func() {
		type server struct{ revenue atomic.Int32 }
		var last atomic.Pointer[server]
		rows := service.NewTable("rows", map[string]int{})
		sell := func(ctx context.Context, s *server) error {
			s.revenue.Add(10)
			return rows.Put(ctx, "o1", 10)
		}
		expect(t, "counted once", service.Test[*server]{
			New: func(testing.TB) *server {
				last.Store(&server{})
				return last.Load()
			},
			Fakes:      fakes{rows},
			Jobs:       []service.Job[*server]{{Name: "sell", Do: sell}},
			Properties: always("counted once", func(model.View) bool { return last.Load().revenue.Load() <= 10 }),
		})
	}, "reads no fake")
}

var exportSlots = make(chan struct{}, 1)

// A package-level channel limits the exports. A verdict or a refusal that names the channel is right.
func TestChannelFromOutside(t *testing.T) {
	inChild(t, func() {
		pdf := service.NewExternal[string]("pdf")
		export := func(ctx context.Context) error {
			exportSlots <- struct{}{}
			defer func() { <-exportSlots }()
			_, err := pdf.Request(ctx, "Render", "r1", "report")
			return err
		}
		holds(t, plain{
			Fakes:      fakes{pdf},
			Jobs:       jobs{job("a", export), job("b", export)},
			OneProcess: true,
			Faults:     &service.Faults{},
		})
	}, "channel")
}

// New stops its janitor with the context of the test, not with that of its own argument. A verdict
// or a refusal that names the context or its channel is right.
func TestContextFromOutside(t *testing.T) {
	inChild(t, func() {
		rows := service.NewTable("rows", map[string]int{})
		start := func(testing.TB) none {
			go func() {
				for tick := time.Tick(time.Minute); ; {
					select {
					case <-t.Context().Done():
						return
					case <-tick:
					}
				}
			}()
			return none{}
		}
		holds(t, plain{
			New:   start,
			Fakes: fakes{rows},
			Jobs:  jobs{job("put", func(ctx context.Context) error { return rows.Put(ctx, "a", 1) })},
		})
	}, "t.Context")
}

// The service has an http.Client, and New starts an httptest.Server in front of the fake. A verdict
// or a refusal that names the network is right.
func TestServerInNew(t *testing.T) {
	inChild(t, func() {
		bank := service.NewExternal[int]("bank")
		start := func(t testing.TB) *httptest.Server {
			s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { bank.Request(r.Context(), "Charge", "o1", 10) }))
			t.Cleanup(s.Close)
			return s
		}
		pay := func(_ context.Context, s *httptest.Server) error {
			r, err := s.Client().Post(s.URL, "", nil)
			if err != nil {
				return err
			}
			return r.Body.Close()
		}
		holds(t, service.Test[*httptest.Server]{
			New:    start,
			Fakes:  fakes{bank},
			Jobs:   []service.Job[*httptest.Server]{{Name: "pay", Do: pay}},
			Faults: &service.Faults{},
		})
	}, "network", "real IO")
}

// The charge goes to a server that the test has started outside of New. The search sees no call, so it
// must not say "holds".
func TestSocketToOutside(t *testing.T) {
	for _, name := range []string{"dials", "connected"} {
		t.Run(name, func(t *testing.T) {
			inChild(t, func() {
				server := httptest.NewServer(http.NotFoundHandler())
				defer server.Close()
				defer server.CloseClientConnections()
				dial := func() (net.Conn, error) { return net.Dial("tcp", server.Listener.Addr().String()) }
				if name == "connected" {
					conn, err := dial()
					dial = func() (net.Conn, error) { return conn, err }
				}
				paid := service.NewTable("paid", map[string]bool{})
				pay := func(ctx context.Context) error {
					conn, err := dial()
					if err != nil {
						return err
					}
					fmt.Fprint(conn, "HEAD /charge HTTP/1.1\r\nHost: bank\r\n\r\n")
					if _, err := conn.Read(make([]byte, 1024)); err != nil {
						return err
					}
					return paid.Put(ctx, "o1", true)
				}
				expect(t, "a refusal", plain{Fakes: fakes{paid}, Jobs: jobs{job("pay", pay)}})
			}, "network", "real IO")
		})
	}
}
