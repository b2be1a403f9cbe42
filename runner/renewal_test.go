package runner_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// Clients write while nodes are killed, and their authority and all certificates are replaced, as
// the manual describes it. Node 1 never restarts meanwhile.
func TestRenewalUnderLoad(t *testing.T) {
	longtest.Require(t)
	t.Parallel()
	old, next := authority.New(), authority.New()
	p := newProcesses(t)
	for id := model.ID(1); id <= 3; id++ {
		p.certify(id, old)
		p.begin(id)
	}
	w := startWriters(p)
	killSome := func() {
		for _, id := range []model.ID{2, 3} {
			p.kill(id)
			w.more() // needs node 1
			p.begin(id)
			w.more()
		}
	}
	killSome()
	for id := model.ID(1); id <= 3; id++ {
		p.write(p.access[id].TLS.CA, slices.Concat(old.PEM, next.PEM))
	}
	for id := model.ID(1); id <= 3; id++ {
		w.until("the new authority is trusted", func() bool { return p.accepts(id, old, next) })
	}
	killSome()
	for id := model.ID(1); id <= 3; id++ {
		pair := next.Issue(fmt.Sprint("agent-", id), time.Hour)
		p.write(p.access[id].TLS.Cert, pair.Cert)
		w.more()
		p.write(p.access[id].TLS.Key, pair.Key)
	}
	for id := model.ID(1); id <= 3; id++ {
		w.until("the new certificate is shown", func() bool { return p.accepts(id, next, old) })
	}
	for id := model.ID(1); id <= 3; id++ {
		p.write(p.access[id].TLS.CA, next.PEM)
	}
	for id := model.ID(1); id <= 3; id++ {
		w.until("the old authority is refused", func() bool { return !p.accepts(id, next, old) && p.accepts(id, next, next) })
	}
	killSome()
	w.verify()
}

// A running store gets TLS and a name, one node after another. It answers after each restart.
func TestMoveNodeByNode(t *testing.T) {
	longtest.Require(t)
	t.Parallel()
	a := authority.New()
	p := startProcesses(t)
	w := startWriters(p)
	for id := model.ID(1); id <= 3; id++ {
		w.more()
		p.kill(id)
		p.certify(id, a)
		p.begin(id)
	}
	p.kill(2)
	w.more() // needs the node that was moved last
	w.verify()
}

// certify gives a node TLS and the name of a cluster, from its next start on.
func (p *processes) certify(id model.ID, a *authority.Authority) {
	name := fmt.Sprint("agent-", id)
	base := filepath.Join(p.dir, name)
	pair := a.Issue(name, time.Hour)
	p.access[id] = access{"blue", runner.TLS{Cert: base + ".pem", Key: base + ".key", CA: base + ".ca"}}
	p.write(base+".pem", pair.Cert)
	p.write(base+".key", pair.Key)
	p.write(base+".ca", a.PEM)
}

func (p *processes) write(name string, text []byte) {
	if err := os.WriteFile(name, text, 0o600); err != nil {
		p.t.Fatal(err)
	}
}

// accepts reports whether a node shows a certificate of one authority, and accepts one of another.
func (p *processes) accepts(id model.ID, server, client *authority.Authority) bool {
	conn, err := tls.DialWithDialer(&net.Dialer{Timeout: 10 * time.Second}, "tcp", p.peers[id], server.Client(client.Issue("probe", time.Hour)))
	if err != nil {
		return false
	}
	defer conn.Close()
	answer := make([]byte, 4)
	_, _ = conn.Write([]byte("GET / HTTP/1.0\r\n\r\n")) // the read fails, too
	_, _ = conn.Read(answer)
	return bytes.Equal(answer, []byte("HTTP"))
}

// writers put values under keys that are used only once.
type writers struct {
	p            *processes
	ctx          context.Context
	stop         context.CancelFunc
	all          sync.WaitGroup
	acknowledged [3]atomic.Int64
}

func startWriters(p *processes) *writers {
	ctx, cancel := context.WithTimeout(p.t.Context(), 5*time.Minute)
	p.t.Cleanup(cancel)
	writing, stop := context.WithCancel(ctx)
	w := &writers{p: p, ctx: ctx, stop: stop}
	p.t.Cleanup(w.all.Wait)
	for i := range w.acknowledged {
		w.all.Go(func() {
			pace := time.Tick(20 * time.Millisecond) // the time of the check grows with the square of the puts
			for n := int64(1); writing.Err() == nil; n++ {
				<-pace
				put := map[string]any{"client": i + 1, "number": n, "key": fmt.Sprintf("k%d.%d", i, n), "value": fmt.Sprint(n)}
				if _, ok := p.asked(writing, model.ID(i+1), "POST", "/put", put); ok {
					w.acknowledged[i].Store(n)
				}
			}
		})
	}
	return w
}

func (w *writers) until(what string, yes func() bool) {
	w.p.t.Helper()
	for polls := time.Tick(50 * time.Millisecond); !yes(); <-polls {
		if w.ctx.Err() != nil {
			w.p.t.Fatalf("never: %s", what)
		}
	}
}

// more waits until each writer has begun and completed a put.
func (w *writers) more() {
	w.p.t.Helper()
	var before [3]int64
	for i := range before {
		before[i] = w.acknowledged[i].Load()
	}
	for i := range before {
		w.until("the store answers", func() bool { return w.acknowledged[i].Load() >= before[i]+2 })
	}
}

// verify kills and restarts all nodes, reads every acknowledged put, and validates the traces.
func (w *writers) verify() {
	p := w.p
	w.stop()
	w.all.Wait()
	for id := model.ID(1); id <= 3; id++ {
		p.kill(id)
	}
	for id := model.ID(1); id <= 3; id++ {
		p.begin(id)
	}
	var counts []string
	for i := range w.acknowledged {
		counts = append(counts, fmt.Sprint(w.acknowledged[i].Load()))
		w.all.Go(func() {
			for n := int64(1); n <= w.acknowledged[i].Load(); n++ {
				answer, _ := p.asked(w.ctx, 1, "GET", fmt.Sprintf("/get?key=k%d.%d&client=%d&number=%[2]d", i, n, 10+i), nil)
				if answer["value"] != fmt.Sprint(n) {
					p.t.Errorf("put %d of writer %d was acknowledged, and the store answers %v", n, i, answer)
					return
				}
			}
		})
	}
	w.all.Wait()
	p.t.Logf("%s acknowledged puts are there, after %d steps", strings.Join(counts, " + "), p.validate().Steps)
}
