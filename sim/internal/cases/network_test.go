package cases

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// serve handles each connection to port 80 in a goroutine.
func serve(handle func(net.Conn)) {
	l := must(net.Listen("tcp", ":80"))
	go func() {
		for {
			go handle(must(l.Accept()))
		}
	}()
}

func dial() net.Conn {
	for {
		if c, err := net.Dial("tcp", "node1:80"); err == nil {
			return c
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func pair(server func(*sim.World), client func(*sim.World)) func(*sim.World) {
	return func(w *sim.World) {
		w.Node(func(*sim.Node) { server(w) })
		alone(client)(w)
	}
}

func TestStreamsKeepTheirBytesWhateverTheLinksDo(t *testing.T) {
	sent := make([]byte, 700_000) // more than the buffers take
	rand.Read(sent)
	passes(t, only(sim.Partitions|sim.Delays|sim.Losses|sim.Pauses|sim.Stalls, 100), pair(
		func(*sim.World) {
			serve(func(c net.Conn) {
				io.Copy(c, c)
				c.Close()
			})
		},
		func(w *sim.World) {
			c := dial().(*net.TCPConn)
			go func() {
				for rest := sent; len(rest) > 0; rest = rest[70_000:] {
					must((&net.Buffers{rest[:10], rest[10:70_000]}).WriteTo(c))
					time.Sleep(80 * time.Millisecond)
				}
				check(c.CloseWrite())
			}()
			if got := must(io.ReadAll(c)); !bytes.Equal(got, sent) {
				w.Fail("echo", "%d other bytes come back", len(got))
			}
		}))
}

func TestFullBuffersBlockAWriter(t *testing.T) {
	passes(t, only(0, 5), pair(func(*sim.World) { serve(func(net.Conn) {}) }, func(w *sim.World) {
		c, start := dial(), time.Now()
		c.SetWriteDeadline(start.Add(time.Second))
		if n, err := c.Write(make([]byte, 1<<20)); n != 256<<10 || !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(start) < time.Second {
			w.Fail("blocks", "Write returns %d, %v after %v", n, err, time.Since(start))
		}
	}))
}

func TestALongWriteCanArriveInParts(t *testing.T) {
	violates(t, only(0, 20), "whole", pair(func(w *sim.World) {
		serve(func(c net.Conn) {
			if n, _ := c.Read(make([]byte, 4000)); n < 4000 {
				w.Fail("whole", "reads %d bytes", n)
			}
		})
	}, func(*sim.World) { dial().Write(make([]byte, 4000)) }))
}

func TestAShortWriteArrivesInPartsOnlyAfterOtherBytes(t *testing.T) {
	writes := func(pause time.Duration) func(*sim.World) {
		return pair(func(w *sim.World) {
			serve(func(c net.Conn) {
				for range 2 {
					if n, _ := c.Read(make([]byte, 8)); n < 8 {
						w.Fail("whole", "reads %d bytes", n)
					}
				}
			})
		}, func(*sim.World) {
			c := dial()
			c.Write([]byte("a record"))
			time.Sleep(pause)
			c.Write([]byte("a record"))
		})
	}
	violates(t, only(0, 50), "whole", writes(0), "arrive in two parts")
	passes(t, only(0, 50), writes(time.Second))
}

func TestAClosedPortRefusesDatagrams(t *testing.T) {
	ask := func() (errs []error) {
		closed := must(net.ListenPacket("udp", "127.0.0.1:0"))
		other := must(net.ListenPacket("udp", "127.0.0.1:0"))
		defer other.Close()
		c := must(net.Dial("udp", closed.LocalAddr().String()))
		defer c.Close()
		closed.Close()
		must(c.Write([]byte("x")))
		must(other.WriteTo([]byte("x"), closed.LocalAddr()))
		_, first := c.Read(make([]byte, 1))
		c.SetDeadline(time.Now().Add(20 * time.Millisecond))
		_, second := c.Read(make([]byte, 1))
		other.SetDeadline(time.Now().Add(20 * time.Millisecond))
		_, _, unconnected := other.ReadFrom(make([]byte, 1))
		return []error{errors.Unwrap(first), errors.Unwrap(second), errors.Unwrap(unconnected)}
	}
	passes(t, only(0, 1), alone(func(*sim.World) {})) // which skips the test where it cannot run
	want := fmt.Sprint(ask())
	contains(t, want, "connection refused")
	passes(t, only(0, 1), alone(func(w *sim.World) {
		if got := fmt.Sprint(ask()); got != want {
			w.Fail("real", "%s, not %s", got, want)
		}
	}))
}

func TestWhatAReaderSeesOfEachFault(t *testing.T) {
	setup := pair(func(*sim.World) { serve(func(net.Conn) {}) }, func(w *sim.World) {
		c := dial()
		go func() {
			start := time.Now()
			_, err := c.Read(make([]byte, 1))
			w.Fail("open", "%v after %v", err, time.Since(start).Truncate(15*time.Second))
		}()
		time.Sleep(20 * time.Second)
	})
	violates(t, only(sim.Crashes, 100), "open", setup, "EOF after 0s", "crashes for")
	violates(t, only(sim.Resets, 100), "open", setup, "connection reset by peer after 0s")
	passes(t, only(sim.Partitions, 100), setup)
	violates(t, only(sim.PowerFailures, 100), "open", pair(func(*sim.World) { serve(func(net.Conn) {}) }, func(w *sim.World) {
		c, start := dial(), time.Now()
		go func() {
			if _, err := c.Read(make([]byte, 1)); time.Since(start) > 15*time.Second {
				w.Fail("open", "keep-alive reports %v", err)
			}
		}()
		time.Sleep(20 * time.Second)
	}), "loses power", "connection reset by peer")
}

func TestDatagrams(t *testing.T) {
	setup := func(property string) func(*sim.World) {
		return pair(func(w *sim.World) {
			c := must(net.ListenPacket("udp", ":53"))
			go func() {
				seen := map[byte]bool{}
				for p, next := make([]byte, 9), byte(0); ; next++ {
					_, from, _ := c.ReadFrom(p)
					if property == "once" && seen[p[0]] || property == "in order" && p[0] != next || from.(*net.UDPAddr).IP.String() != "127.0.1.2" {
						w.Fail(property, "gets %d from %v", p[0], from)
					}
					seen[p[0]] = true
				}
			}()
		}, func(*sim.World) {
			c := must(net.Dial("udp", "node1:53"))
			for i := range byte(30) {
				time.Sleep(30 * time.Millisecond)
				must(c.Write([]byte{i}))
			}
		})
	}
	passes(t, only(0, 50), setup("in order"))
	passes(t, only(sim.Partitions|sim.Delays, 50), setup("once"))
	violates(t, only(sim.Losses, 100), "once", setup("once"), "lossy link to node 1")
	violates(t, only(sim.Delays, 100), "in order", setup("in order"), "slow link to node 1")
	violates(t, only(sim.Partitions, 100), "in order", setup("in order"), "misses 1 byte from node 2")
}

func TestPartitionsCanBeOneWay(t *testing.T) {
	passes(t, only(sim.Partitions, 100), func(w *sim.World) {
		oneWay := w.Sometimes("one way")
		var heard [3]time.Time
		for range 2 {
			w.Node(func(n *sim.Node) {
				c := must(net.ListenUDP("udp", &net.UDPAddr{Port: 1}))
				go func() {
					for range time.Tick(10 * time.Millisecond) {
						c.WriteToUDP([]byte("?"), must(net.ResolveUDPAddr("udp", fmt.Sprintf("127.0.1.%d:1", 3-n.ID))))
					}
				}()
				go func() {
					for {
						must(c.Read(make([]byte, 1)))
						if other := heard[3-n.ID]; !other.IsZero() && time.Since(other) > 200*time.Millisecond && time.Since(heard[n.ID]) < 30*time.Millisecond {
							oneWay()
						}
						heard[n.ID] = time.Now()
					}
				}()
			})
		}
	})
}

func certificate(host string) (server, client *tls.Config) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: []string{host}, NotAfter: time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)}
	der := must(x509.CreateCertificate(rand.Reader, template, template, public, private))
	roots := x509.NewCertPool()
	roots.AddCert(must(x509.ParseCertificate(der)))
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}}, &tls.Config{RootCAs: roots}
}

func TestHTTP2WithTLS(t *testing.T) {
	serverTLS, clientTLS := certificate("node1")
	passes(t, only(sim.AllFaults, 60), func(w *sim.World) {
		w.Node(func(*sim.Node) {
			s := &http.Server{TLSConfig: serverTLS.Clone(), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Proto) })}
			go s.ListenAndServeTLS("", "")
		})
		get := func() error {
			client := &http.Client{Timeout: time.Second, Transport: &http.Transport{TLSClientConfig: clientTLS.Clone(), ForceAttemptHTTP2: true}}
			response, err := client.Get("https://node1/")
			if err != nil {
				return err
			}
			if body, err := io.ReadAll(response.Body); err == nil && string(body) != "HTTP/2.0" {
				w.Fail("body", "is %q", body)
			}
			return nil
		}
		w.Node(func(*sim.Node) {})
		w.Action("get", 3, func(*sim.Node, int) { get() })
		w.Eventually("serves", get)
	})
}

// The default client is a package-level variable, whose idle connections would belong to other nodes and executions.
func TestDefaultHTTPClient(t *testing.T) {
	passes(t, only(sim.AllFaults, 100), func(w *sim.World) {
		for range 2 {
			w.Node(func(n *sim.Node) {
				go http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprintln(w, r.RemoteAddr) }))
			})
		}
		get := func(ip string) error {
			response, err := http.Get("http://node1/")
			if err != nil {
				return err
			}
			defer response.Body.Close()
			line, _ := bufio.NewReader(response.Body).ReadString('\n')
			if from, _, err := net.SplitHostPort(line); err == nil && from != ip {
				w.Fail("own connection", "the request comes from %s", from)
			}
			return nil
		}
		w.Action("get", 10, func(n *sim.Node, _ int) { get(n.IP) })
		w.Eventually("serves", func() error { return get("127.0.1.254") })
	})
}

func TestNoRealSocket(t *testing.T) {
	real := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	defer real.Close()
	passes(t, only(0, 3), alone(func(w *sim.World) {
		for address, want := range map[string]error{real.Addr().String(): syscall.ECONNREFUSED, "127.0.1.9:80": syscall.ENETUNREACH} {
			if _, err := net.Dial("tcp", address); !errors.Is(err, want) {
				w.Fail("dial", "%s: %v", address, err)
			}
		}
		must(net.Listen("tcp", real.Addr().String())) // the port is free
		if _, err := net.Listen("tcp", real.Addr().String()); !errors.Is(err, syscall.EADDRINUSE) {
			w.Fail("listen", "%v", err)
		}
		_, err := net.LookupHost("node2")
		if _, other := net.LookupTXT("node2"); other == nil || other.Error() != err.Error() {
			w.Fail("names", "LookupTXT returns %v", other)
		}
		got := fmt.Sprint(must(os.Hostname()), must(net.LookupHost("localhost")), must(net.InterfaceAddrs()), err)
		if got != "node1[127.0.0.1] [127.0.1.1/24] lookup node2: no such host" {
			w.Fail("names", "%s", got)
		}
	}))
	real.SetDeadline(time.Now().Add(10 * time.Millisecond))
	if _, err := real.Accept(); err == nil {
		t.Error("a node has reached the real listener")
	}
}

func TestWhatIsNotSimulatedIsRefused(t *testing.T) {
	dir := t.TempDir()
	real := must(os.Create(dir + "/real"))
	defer real.Close()
	for what, use := range map[string]func(){
		"a Unix domain socket for datagrams": func() { net.ListenPacket("unixgram", dir+"/socket") },
		"a child process":                    func() { exec.Command("/bin/true").Output() },
		"opened outside":                     func() { real.WriteString("x") },
		"a signal":                           func() { syscall.Kill(os.Getpid(), syscall.SIGWINCH) },
		"calls syscall.Mkfifo":               func() { syscall.Mkfifo(dir+"/fifo", 0o600) },
	} {
		refused(t, only(0, 1), alone(func(*sim.World) { use() }), what, "is not simulated", "network_test.go:", "-caulk.path=")
	}
	if must(real.Stat()).Size() > 0 || len(must(os.ReadDir(dir))) != 1 {
		t.Error("a node has changed the real folder")
	}
}

func TestANodeListensOnAllOfLoopbackButOtherNodes(t *testing.T) {
	violates(t, only(0, 1), "no panic", func(w *sim.World) {
		other := w.Node(func(*sim.Node) {})
		w.Node(func(*sim.Node) {
			if _, err := net.Dial("tcp", "127.0.1.77:80"); !errors.Is(err, syscall.ENETUNREACH) {
				panic(err)
			}
			for _, ip := range []string{"127.0.1.77", "127.0.0.255", "127.9.9.9", other.IP} {
				must(net.Listen("tcp", ip+":80"))
				must(net.Dial("tcp", ip+":80"))
			}
		})
		w.Action("wait", 1, func(*sim.Node, int) { time.Sleep(time.Second) })
	}, "127.0.1.1 is the address of another node", "127.0.1.1:80: bind: cannot assign")
}
