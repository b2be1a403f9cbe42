package service_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// dial connects to a server that adds a commit for each line, and answers with their number.
func (l ledgerServer) dial() net.Conn {
	return service.NewConn(func(ctx context.Context, in, out *bytes.Buffer) error {
		if !bytes.Contains(in.Bytes(), []byte("\n")) {
			return nil
		}
		in.ReadString('\n')
		n, err := service.Command[ledger, int]{Name: "add", Do: func(d *ledger, _ service.Clock) (int, error) {
			d.Commits++
			return d.Commits, nil
		}}.Send(ctx, l.Fake)
		if err == nil {
			fmt.Fprintln(out, n)
		}
		return err
	}, nil)
}

func TestConnFailsLikeASocket(t *testing.T) {
	for _, c := range []struct {
		deadline   time.Duration
		want, then error
	}{{0, syscall.ECONNRESET, syscall.ECONNRESET}, {0, syscall.ETIMEDOUT, io.EOF}, {3 * time.Second, os.ErrDeadlineExceeded, os.ErrDeadlineExceeded}} {
		l := newLedger()
		wantViolation(t, l.test(service.Faults{Timeouts: 1}, func(context.Context) error {
			conn := l.dial()
			defer conn.Close()
			began := time.Now()
			io.WriteString(conn, "add\n")
			if c.deadline > 0 {
				conn.SetReadDeadline(began.Add(c.deadline))
			}
			_, err := bufio.NewReader(conn).ReadString('\n')
			if err == nil {
				return nil
			}
			_, again := conn.Read(make([]byte, 1))
			if errors.Is(err, c.want) && errors.Is(again, c.then) && time.Since(began) >= c.deadline {
				return service.Reject("found")
			}
			return err
		}), "found")
	}
}

func TestStorySaysWhyAReadGivesUp(t *testing.T) {
	for want, limit := range map[string]func(net.Conn){
		"ledger.wait: its deadline has passed":  func(c net.Conn) { c.SetReadDeadline(time.Now().Add(time.Second)) },
		"ledger.wait: the client stops waiting": func(c net.Conn) { time.AfterFunc(time.Second, func() { c.Close() }) },
	} {
		l := newLedger()
		_, story := service.Explore(t, l.test(service.Faults{}, func(context.Context) error {
			conn := service.NewConn(func(ctx context.Context, _, _ *bytes.Buffer) error {
				return l.send(ctx, nil, "wait", func(*ledger, service.Clock) error { return service.ErrWait })
			}, nil)
			defer conn.Close()
			io.WriteString(conn, "wait")
			limit(conn)
			_, err := conn.Read(make([]byte, 1))
			return service.Reject("%v", err)
		}))
		if !strings.Contains(story, want) || strings.Contains(story, "context") {
			t.Errorf("want %q in:\n%s", want, story)
		}
	}
}

func TestConnSendsWithoutARead(t *testing.T) {
	l := newLedger()
	service.Check(t, l.test(service.Faults{}, func(context.Context) error {
		conn := l.dial()
		io.WriteString(conn, "add\nad")
		io.WriteString(conn, "d\n")
		return conn.Close()
	}, model.AtEnd("both", l.commitsAre(2))))
}

func TestConnWithAReaderInTheBackground(t *testing.T) {
	l := newLedger()
	service.Check(t, l.test(service.Faults{}, func(context.Context) error {
		conn := l.dial()
		answer := make(chan string)
		go func() {
			line, _ := bufio.NewReader(conn).ReadString('\n')
			answer <- line
		}()
		io.WriteString(conn, "add\n")
		if line := <-answer; line != "1\n" {
			return service.Reject("%q", line)
		}
		return conn.Close()
	}))
}

func TestConnDeadlinesAndClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var events []string
		conn := service.NewConn(func(ctx context.Context, in, out *bytes.Buffer) error {
			request := string(in.Next(in.Len()))
			if request == "block" {
				<-ctx.Done()
				events = append(events, "interrupted")
				return ctx.Err()
			}
			out.WriteString(request)
			return nil
		}, func() { events = append(events, "closed") })
		read := func() (string, error) {
			b := make([]byte, 10)
			n, err := conn.Read(b)
			return string(b[:n]), err
		}

		conn.SetDeadline(time.Now().Add(time.Second))
		if _, err := read(); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("a read without a request: %v", err)
		}
		if _, err := io.WriteString(conn, "late"); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("a write after the deadline: %v", err)
		}
		conn.SetDeadline(time.Time{})
		io.WriteString(conn, "echo")
		if got, err := read(); got != "echo" || err != nil {
			t.Errorf("after a new deadline: %q, %v", got, err)
		}
		io.WriteString(conn, "block")
		time.AfterFunc(time.Second, func() { conn.Close() })
		if _, err := read(); !errors.Is(err, net.ErrClosed) {
			t.Errorf("a read during Close: %v", err)
		}
		synctest.Wait()
		if got := strings.Join(events, ", "); got != "interrupted, closed" {
			t.Errorf("the events are %s", got)
		}
	})
}

func TestPanicInServeIsAViolation(t *testing.T) {
	wantViolation(t, newLedger().test(service.Faults{}, func(context.Context) error {
		conn := service.NewConn(func(context.Context, *bytes.Buffer, *bytes.Buffer) error { panic("no parser") }, nil)
		io.WriteString(conn, "add\n")
		_, err := conn.Read(make([]byte, 1))
		return err
	}), "job panics: no parser, in the server (conn_test.go:")
}

func TestVerdictNamesTheLimitsOfConnections(t *testing.T) {
	const queued = "waits behind another on its connection"
	for requests, isNamed := range map[string]bool{"add\n": false, "add\nadd\n": true} {
		l := newLedger()
		_, notes := service.Explore(t, l.test(service.Faults{Crashes: 1}, func(context.Context) error {
			_, err := io.WriteString(l.dial(), requests)
			return err
		}))
		if strings.Contains(notes, queued) != isNamed {
			t.Errorf("with the requests %q: %s", requests, notes)
		}
	}
}

// The client has timed out and returned, so nothing stops the clock but the late request.
func TestLateRequestArrivesBetweenRungs(t *testing.T) {
	l := newLedger()
	test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
		began := time.Now()
		conn := service.NewConn(func(ctx context.Context, in, out *bytes.Buffer) error {
			in.Reset()
			_, err := service.Command[ledger, bool]{Name: "add", Args: []any{began}, Do: func(d *ledger, now service.Clock) (bool, error) {
				if age := now(time.Minute).Sub(began); age > time.Hour/2 && age < 2*time.Hour {
					d.Commits++
				}
				return true, nil
			}}.Send(ctx, l.Fake)
			out.WriteString("ok")
			return err
		}, nil)
		conn.SetReadDeadline(began.Add(time.Second))
		io.WriteString(conn, "add\n")
		_, err := conn.Read(make([]byte, 2))
		if errors.Is(err, os.ErrDeadlineExceeded) && time.Since(began) < time.Minute { // not after a long stall
			service.Respond(ctx, "timed out")
		}
		return nil
	}, model.Always("in time", func(v model.View) error {
		if service.ResultOf(v, "job").Response == nil {
			return nil
		}
		return l.commitsAre(0)(v)
	}))
	test.Jobs[0].NoRetry = true
	wantViolation(t, test, "1 commits")
}
