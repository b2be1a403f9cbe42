package cases

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// lineData is the data of a server that has values, and one lock, which belongs to a session.
type lineData struct {
	Values map[string]string
	Holder string
}

// lineServer takes a line for each request.
type lineServer struct{ *service.Fake[lineData] }

func newLineServer(d lineData) lineServer { return lineServer{service.NewFake("kv", d)} }

func (d *lineData) execute(session string, words []string) (string, error) {
	switch words[0] {
	case "get":
		return d.Values[words[1]], nil
	case "set":
		d.Values[words[1]] = words[2]
	case "append":
		d.Values[words[1]] += words[2]
	case "lock":
		if d.Holder != "" {
			return "", service.ErrWait
		}
		d.Holder = session
	case "unlock":
		d.unlock(session)
	}
	return "ok", nil
}

func (d *lineData) unlock(session string) {
	if d.Holder == session {
		d.Holder = ""
	}
}

type lineClient struct {
	net.Conn
	reader *bufio.Reader
}

func (s lineServer) dial() lineClient { return s.connect(nil) }

func (s lineServer) dialSession(ctx context.Context) lineClient {
	return s.connect(service.NewSession(ctx, s.Fake, func(d *lineData, session string, _ service.Clock) error {
		d.unlock(session)
		return nil
	}))
}

func (s lineServer) connect(session *service.Session) lineClient {
	var name string
	var closed func()
	if session != nil {
		name = session.Name()
		closed = session.Close
	}
	conn := service.NewConn(func(ctx context.Context, in, out *bytes.Buffer) error {
		line, _ := in.ReadString('\n')
		words := strings.Fields(line)
		reply, err := service.Command[lineData, string]{
			Name: strings.TrimSpace(line), Session: session, ReadOnly: words[0] == "get",
			Do: func(d *lineData, _ service.Clock) (string, error) { return d.execute(name, words) },
		}.Send(ctx, s.Fake)
		if err == nil {
			fmt.Fprintln(out, reply)
		}
		return err
	}, closed)
	return lineClient{conn, bufio.NewReader(conn)}
}

func (c lineClient) receive() (string, error) {
	c.SetReadDeadline(time.Now().Add(2 * time.Second))
	reply, err := c.reader.ReadString('\n')
	return strings.TrimSpace(reply), err
}

func (c lineClient) do(request string) (string, error) {
	if _, err := fmt.Fprintln(c, request); err != nil {
		return "", err
	}
	return c.receive()
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

var oneTimeout = &service.Faults{Timeouts: 1}

const rejected = "no response is rejected"

// A pool takes back a connection after a timeout, and the next job reads the reply to the one before.
func TestConnReplyIsOffByOne(t *testing.T) {
	type pool chan lineClient
	twins(t, rejected, func(fixed bool) service.Test[pool] {
		kv := newLineServer(lineData{Values: map[string]string{"ann": "ann", "bob": "bob"}})
		ask := func(name string) service.Job[pool] {
			return service.Job[pool]{Name: name, NoRetry: true, Do: func(_ context.Context, idle pool) error {
				var c lineClient
				select {
				case c = <-idle:
				default:
					c = kv.dial()
				}
				reply, err := c.do("get " + name)
				if err != nil && fixed {
					c.Close()
					return err
				}
				idle <- c
				if err == nil && reply != name {
					return service.Reject("it gets the data of %s", reply)
				}
				return err
			}}
		}
		return service.Test[pool]{
			New: func(testing.TB) pool { return make(pool, 2) }, OneProcess: true,
			Fakes: fakes{kv}, Faults: oneTimeout, Jobs: []service.Job[pool]{ask("ann"), ask("bob")},
		}
	})
}

// After a timeout, a client undoes its write. Only on the same connection does that come after the write.
func TestConnKeepsItsOrder(t *testing.T) {
	twins(t, "undone", func(fixed bool) plain {
		kv := newLineServer(lineData{})
		return plain{Fakes: fakes{kv}, Faults: oneTimeout,
			Jobs: jobs{request("order", func(ctx context.Context) error {
				c := kv.dial()
				if _, err := c.do("set order placed"); !isTimeout(err) {
					return err
				}
				time.Sleep(time.Minute)
				if fixed {
					c.do("set order cancelled")
					c.receive()
				} else {
					kv.dial().do("set order cancelled")
					time.Sleep(time.Minute)
				}
				service.Respond(ctx, "cancelled")
				return nil
			})},
			Properties: always("undone", func(v model.View) bool {
				return service.ResultOf(v, "order").Response == nil || kv.In(v).Values["order"] == "cancelled"
			}),
		}
	})
}

// After a timeout, the broken client sends its request again, and the fixed one reads again.
func TestConnRequestTakesEffectOnce(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		kv := newLineServer(lineData{})
		return plain{Fakes: fakes{kv}, Faults: oneTimeout,
			Jobs: jobs{request("append", func(context.Context) error {
				c := kv.dial()
				defer c.Close()
				_, err := c.do("append log x")
				if !isTimeout(err) {
					return err
				}
				if !fixed {
					fmt.Fprintln(c, "append log x")
				}
				if reply, err := c.receive(); reply != "ok" {
					return service.Reject("the reply is lost: %v", err)
				}
				return nil
			})},
			Properties: always("once", func(v model.View) bool { return len(kv.In(v).Values["log"]) <= 1 }),
		}
	})
}

// A client polls with short deadlines while its request waits for a lock, with and without a pause between its reads.
func TestConnIsPolled(t *testing.T) {
	for _, pause := range []time.Duration{0, 3 * time.Second} {
		kv := newLineServer(lineData{Holder: "other"})
		holds(t, plain{Fakes: fakes{kv}, Faults: &service.Faults{}, Jobs: jobs{
			request("wait", func(ctx context.Context) error {
				c := kv.dialSession(ctx)
				defer c.Close()
				_, err := c.do("lock")
				for range 4 {
					if !isTimeout(err) {
						return err
					}
					time.Sleep(pause)
					_, err = c.receive()
				}
				return service.Reject("no reply comes")
			}),
			request("free", func(ctx context.Context) error {
				time.Sleep(3 * time.Second)
				return service.Do(ctx, kv.Fake, "Free", func(d *lineData) error {
					d.Holder = ""
					return nil
				})
			}),
		}})
	}
}

// A read takes effect while its client does not wait, and sees a value that exists only meanwhile.
func TestConnLateReplyIsOld(t *testing.T) {
	kv := newLineServer(lineData{})
	expect(t, rejected, plain{Fakes: fakes{kv}, Faults: oneTimeout, Jobs: jobs{request("read", func(context.Context) error {
		c := kv.dial()
		if _, err := c.do("get a"); !isTimeout(err) {
			return err
		}
		other := kv.dial()
		other.do("set a 1")
		other.do("set a 2")
		if reply, _ := c.receive(); reply == "1" {
			return service.Reject("the reply is old")
		}
		return nil
	})}})
}

// After a timeout and a close, a client sees that its first request has not arrived, and concludes the same of the second.
func TestConnPipelineArrivesAfterTheClose(t *testing.T) {
	for _, hasSession := range []bool{false, true} {
		twins(t, "not ordered", func(fixed bool) plain {
			kv := newLineServer(lineData{})
			return plain{Fakes: fakes{kv}, Faults: oneTimeout,
				Jobs: jobs{request("order", func(ctx context.Context) error {
					c := kv.dial()
					if hasSession {
						c = kv.dialSession(ctx)
					}
					_, err := c.do("set draft 1\nset order 1")
					c.Close()
					if !isTimeout(err) {
						return err
					}
					if draft, err := kv.dial().do("get draft"); err == nil && draft == "" && !fixed {
						service.Respond(ctx, "not ordered")
					}
					return nil
				})},
				Properties: always("not ordered", func(v model.View) bool {
					return service.ResultOf(v, "order").Response == nil || kv.In(v).Values["order"] == ""
				}),
			}
		})
	}
}

// A client says goodbye after a timeout, without waiting. Its session still ends, so its repeat gets the lock.
func TestConnSessionEndsAfterALastRequest(t *testing.T) {
	kv := newLineServer(lineData{})
	holds(t, plain{Fakes: fakes{kv}, Faults: oneTimeout,
		Jobs: jobs{job("write", func(ctx context.Context) error {
			c := kv.dialSession(ctx)
			defer c.Close()
			defer fmt.Fprintln(c, "quit")
			if _, err := c.do("lock"); err != nil {
				return err
			}
			_, err := c.do("set a 1")
			return err
		})},
		Properties: atEnd("written", func(v model.View) bool { return kv.In(v).Values["a"] == "1" && kv.In(v).Holder == "" }),
	})
}
