package cases

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
)

// collector listens until the test ends. It returns its address, and a channel that gets a value when data arrives.
func collector(t *testing.T, network, address string) (string, <-chan struct{}) {
	t.Helper()
	if strings.HasPrefix(network, "unix") {
		folder, err := os.MkdirTemp("", "") // the name of t.TempDir can be too long for a socket
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { os.RemoveAll(folder) })
		address = filepath.Join(folder, "socket")
	}
	arrived := make(chan struct{}, 1)
	drain := func(c net.Conn) {
		for buffer := make([]byte, 64); ; {
			if _, err := c.Read(buffer); err != nil {
				c.Close()
				return
			}
			select {
			case arrived <- struct{}{}:
			default:
			}
		}
	}
	listening := func(l io.Closer, err error) {
		if err != nil && strings.HasPrefix(address, "[") {
			t.Skip("this machine has no IPv6:", err)
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
	}
	if strings.HasPrefix(network, "udp") || network == "unixgram" {
		c, err := net.ListenPacket(network, address)
		listening(c, err)
		go drain(c.(net.Conn))
		return c.LocalAddr().String(), arrived
	}
	l, err := net.Listen(network, address)
	listening(l, err)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go drain(c)
		}
	}()
	return l.Addr().String(), arrived
}

type sender = func(network, address string) error

func sendOn(c net.Conn, err error) error {
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = io.WriteString(c, "puts:1|c")
	return err
}

func sendByDial(network, address string) error { return sendOn(net.Dial(network, address)) }

func sendByDialer(network, address string) error {
	return sendOn((&net.Dialer{Timeout: time.Second}).DialContext(context.Background(), network, address))
}

func sendByDialTCP(network, address string) error {
	a, _ := net.ResolveTCPAddr(network, address)
	return sendOn(net.DialTCP(network, nil, a))
}

func sendByDialUDP(network, address string) error {
	a, _ := net.ResolveUDPAddr(network, address)
	return sendOn(net.DialUDP(network, nil, a))
}

func sendByWriteTo(network, address string) error {
	a, _ := net.ResolveUDPAddr(network, address)
	c, err := net.ListenPacket(network, "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.WriteTo([]byte("puts:1|c"), a)
	return err
}

func withHost(host, address string) string {
	_, port, _ := net.SplitHostPort(address)
	return net.JoinHostPort(host, port)
}

func sendTo(host string) sender {
	return func(network, address string) error { return sendByDial(network, withHost(host, address)) }
}

// sending returns a test whose service sends in New and in its job, and panics if that fails.
func sending(send sender, network, address string) plain {
	mustSend := func() {
		if err := send(network, address); err != nil {
			panic(err)
		}
	}
	rows := service.NewTable("rows", map[string]int{})
	return plain{
		New: func(testing.TB) none {
			mustSend()
			return none{}
		},
		Fakes:  fakes{rows},
		Faults: &service.Faults{Crashes: 1},
		Jobs: jobs{job("put", func(ctx context.Context) error {
			mustSend()
			return rows.Put(ctx, "k", 1)
		})},
	}
}

const realSockets = "real sockets, whose traffic and failures are outside of the search: "

func TestControlledServiceSendsMetrics(t *testing.T) {
	requireCheck(t)
	const v4, v6 = "127.0.0.1:0", "[::1]:0"
	for name, c := range map[string]struct {
		network, address string
		send             sender
	}{
		"udp":               {"udp", v4, sendByDial},
		"udp6":              {"udp6", v6, sendByDialer},
		"udp to localhost":  {"udp4", v4, sendTo("localhost")},
		"DialUDP":           {"udp", v4, sendByDialUDP},
		"WriteTo":           {"udp", v4, sendByWriteTo},
		"tcp":               {"tcp", v4, sendByDial},
		"tcp6":              {"tcp6", v6, sendByDialer},
		"tcp to localhost":  {"tcp", v4, sendTo("localhost")},
		"tcp6 to localhost": {"tcp", v6, sendTo("localhost")},
		"tcp without host":  {"tcp", v4, sendTo("")},
		"DialTCP":           {"tcp", v4, sendByDialTCP},
		"unix":              {"unix", "", sendByDial},
		"unixgram":          {"unixgram", "", sendByDial},
	} {
		t.Run(name, func(t *testing.T) {
			address, arrived := collector(t, c.network, c.address)
			holdsExcept(t, realSockets+strings.TrimRight(c.network, "46")+" (sockets_test.go:", sending(c.send, c.network, address))
			<-arrived
		})
	}
}

// The queue of such a socket has room for ten datagrams on Linux.
func TestControlledServiceWaitsForSlowCollector(t *testing.T) {
	requireCheck(t)
	if runtime.GOOS != "linux" {
		t.Skip("a full queue is an error on other systems")
	}
	address, _ := collector(t, "unixgram", "")
	burst := func(network, address string) (err error) {
		for range 30 {
			err = errors.Join(err, sendByDial(network, address))
		}
		return err
	}
	test := sending(burst, "unixgram", address)
	test.Faults = &service.Faults{}
	holds(t, test)
}

// parentsCollector returns the address of a collector in the parent, both there and in the child.
func parentsCollector(t *testing.T, network string) string {
	const variable = "CAULK_CASE_COLLECTOR"
	if os.Getenv(childVariable) == "" {
		address, _ := collector(t, network, "127.0.0.1:0")
		t.Setenv(variable, address)
	}
	return os.Getenv(variable)
}

// None of these waits for its socket, so only the dial shows it.
func TestControlledDialsOfOtherProcesses(t *testing.T) {
	requireCheck(t)
	same := func(address string) string { return address }
	for name, c := range map[string]struct {
		network string
		send    sender
		written func(address string) string
	}{
		"Dial":      {"tcp", sendByDial, same},
		"DialTCP":   {"tcp", sendByDialTCP, same},
		"localhost": {"tcp4", sendByDialer, func(address string) string { return withHost("localhost", address) }},
		"unix":      {"unix", sendByDial, same},
	} {
		t.Run(name+" refused", func(t *testing.T) {
			test := sending(c.send, c.network, c.written(parentsCollector(t, c.network)))
			out := childOutput(t, func() {
				own, _ := collector(t, c.network, "127.0.0.1:0")
				test.Dials = []string{own}
				holds(t, test)
			})
			if !strings.Contains(out, "the service dials") || !strings.Contains(out, "Test.Dials") || !strings.Contains(out, "--- FAIL") {
				t.Errorf("the test is not refused:\n%s", out)
			}
		})
		t.Run(name+" permitted", func(t *testing.T) {
			address := c.written(parentsCollector(t, c.network))
			test := sending(c.send, c.network, address)
			test.Dials = []string{address}
			inChild(t, func() { holdsExcept(t, realSockets, test) })
		})
	}
}

// The answer would come from outside of the search, although the server is the test's own and its address is permitted.
func TestControlledAnswerOnRealSocketIsRefused(t *testing.T) {
	requireCheck(t)
	out := childOutput(t, func() {
		server := httptest.NewServer(http.NotFoundHandler())
		get := func(_, address string) error {
			r, err := server.Client().Get("http://" + address)
			if err != nil {
				return err
			}
			return r.Body.Close()
		}
		test := sending(get, "tcp", server.Listener.Addr().String())
		test.Dials = []string{server.Listener.Addr().String()}
		holds(t, test)
	})
	if !strings.Contains(out, "the service uses the network") || !strings.Contains(out, "--- FAIL") {
		t.Errorf("the test is not refused:\n%s", out)
	}
}
