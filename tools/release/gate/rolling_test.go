package gate

import (
	"bytes"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// packetsAspect records a packet that agent 1 of a store sends to agent 2. The next release must send
// the same, and accept it. So nodes can be upgraded one at a time.
func packetsAspect(name string, flags ...string) aspect {
	const file = "packet"
	return aspect{
		name: name,
		store: func(s subject) {
			packet := s.in(s.t, "").firstPacket(flags)
			check(s.t, os.WriteFile(filepath.Join(s.dir, file), packet, 0o644))
		},
		observe: func(s subject) facts {
			sockets := s.sockets()
			node := s.node(sockets, 1, "mark7", "1h", flags...)
			port := server{t: s.t, url: "http://" + sockets.peers[1]}
			status, _ := port.ask("POST / " + read(s.t, filepath.Join(s.dir, file)))
			_, answer := node.ask("GET /status")
			for start := time.Now(); status == http.StatusOK && stepsIn(s.t, answer) < 2 && time.Since(start) < patience; {
				_, answer = node.ask("GET /status")
			}
			header, _, messages := splitPacket(s.firstPacket(flags))
			return facts{
				"the stored packet": fmt.Sprintf("status %d, %d steps", status, stepsIn(s.t, answer)),
				"a new packet":      fmt.Sprintf("%q %x", header, messages),
			}
		},
	}
}

func stepsIn(t *testing.T, status string) int { return decode[struct{ Steps int }](t, status).Steps }

// splitPacket returns the parts of a packet. Its number depends on the time.
func splitPacket(packet []byte) (header []byte, number uint64, messages []byte) {
	length, size := binary.Uvarint(packet)
	end := size + int(length) + 2 // after the identity, the sender and its incarnation have a byte each
	number, size = binary.Uvarint(packet[end:])
	return packet[:end], number, packet[end+size:]
}

// firstPacket returns the first packet with messages that a put makes agent 1 send to agent 2.
func (s subject) firstPacket(flags []string) []byte {
	packets := make(chan []byte, 1)
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		packet, err := io.ReadAll(r.Body)
		if err != nil || !bytes.Contains(packet, []byte(`{"format":`)) { // as in every release
			http.Error(w, "it was not written by caulk", http.StatusBadRequest)
			return
		}
		if _, _, messages := splitPacket(packet); len(messages) > 0 && len(packets) == 0 {
			packets <- packet
		}
	}))
	defer peer.Close()
	sockets := s.sockets()
	sockets.peers[1] = peer.Listener.Addr().String()
	node := s.node(sockets, 0, "mark7", "1h", flags...)
	defer node.kill()
	go func() { // it ends with the node
		if r, err := http.Post(node.url+"/put", "", strings.NewReader(`{"key":"k","value":"v","client":1,"number":1}`)); err == nil {
			r.Body.Close()
		}
	}()
	select {
	case packet := <-packets:
		return packet
	case <-time.After(patience):
		s.t.Fatal("agent 1 sends no message")
		return nil
	}
}

var withHistory = flag.Bool("history", false, "run the test that needs the source of the last release")

// TestRollingUpgrade runs nodes of the last release together with those of this checkout.
// Unlike the recorded packets, it needs the source of the release.
func TestRollingUpgrade(t *testing.T) {
	if !*withHistory {
		t.Skip("make released runs this test")
	}
	commit := strings.TrimSpace(read(t, filepath.Join(lastInterface(t), commitFile)))
	now := newVersion(t, *checkout).in(t, "")
	upgradeNodes(t, subject{newVersion(t, sourceOf(t, commit)), t, now.dir}, now)
}

// sourceOf returns a folder with the source of a commit, which must not be changed. The folder stays
// in the user's cache, because the go command would compile the commit again in another one.
func sourceOf(t *testing.T, commit string) string {
	cache, err := os.UserCacheDir()
	check(t, err)
	dir := filepath.Join(cache, "caulk", "releases", commit)
	if exists(dir) {
		return dir
	}
	partial := dir + ".partial"
	check(t, os.RemoveAll(partial))
	for _, args := range [][]string{
		{"clone", "--quiet", "--shared", "--no-checkout", ".", partial},
		{"-C", partial, "checkout", "--quiet", commit},
	} {
		r := subject{t: t, dir: root}.run("git", args...)
		if r.status != 0 {
			t.Fatalf("git is %s; a shallow clone needs git fetch --unshallow", r.refusal())
		}
	}
	check(t, os.RemoveAll(filepath.Join(partial, ".git")))
	check(t, os.Rename(partial, dir))
	return dir
}

func upgradeNodes(t *testing.T, old, now subject) {
	sockets := now.sockets()
	var nodes [nodeCount]server
	restart := func(i int, as subject, flags ...string) {
		if nodes[i].process != nil {
			nodes[i].kill()
		}
		nodes[i] = as.node(sockets, i, "mark7", "100ms", append(flags, "--trace", "trace")...)
	}
	puts := 0
	put := func(at int) {
		for range 5 {
			puts++
			if status, answer := nodes[at].ask(fmt.Sprintf(`POST /put {"key":"k%d","value":"%[1]d","client":1,"number":%[1]d}`, puts)); status != http.StatusOK {
				t.Fatalf("put %d: status %d: %s", puts, status, answer)
			}
		}
	}
	for i := range nodes {
		restart(i, old)
	}
	for i := range nodes {
		nodes[i].kill()
		put((i + 1) % nodeCount) // for node 2, the majority is a new node and an old one
		put((i + 2) % nodeCount)
		restart(i, now)
		put(i)
	}
	restart(0, old) // a node can go back
	nodes[1].kill()
	for k := 1; k <= puts; k++ {
		_, answer := nodes[2*(k%2)].ask(fmt.Sprint("GET /get?key=k", k))
		if decode[struct{ Value string }](t, answer).Value != fmt.Sprint(k) {
			t.Errorf("put %d was acknowledged, and the store answers %s", k, answer)
		}
	}
	nodes[0].kill()
	nodes[2].kill()
	if r := now.caulk("validate trace"); r.status != 0 {
		t.Errorf("the traces are %s", r.refusal())
	}
}
