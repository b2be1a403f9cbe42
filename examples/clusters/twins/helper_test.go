// Package twins has small clusters, each with an ordinary bug and with its fix. bench/bugs.sh measures the search with them.
package twins

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// twins demands that the broken cluster violates a property, and that the fixed one passes.
func twins(t *testing.T, o sim.Options, property string, setup func(w *sim.World, isFixed bool)) {
	t.Run("broken", func(t *testing.T) { finds(t, o, property, func(w *sim.World) { setup(w, false) }) })
	t.Run("fixed", func(t *testing.T) { sim.Check(t, o, func(w *sim.World) { setup(w, true) }) })
}

func finds(t *testing.T, o sim.Options, property string, setup func(*sim.World)) {
	t.Helper()
	switch r, err := sim.Explore(t, o, setup); {
	case err != nil:
		t.Fatal(err)
	case r.Property != property:
		t.Fatalf("MISSED %q:\n%s", property, r.Text)
	default:
		t.Log(r.Text)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// accept handles each connection to port 7000 in a goroutine, and then closes it.
func accept(handle func(net.Conn)) {
	l := must(net.Listen("tcp", ":7000"))
	go func() {
		for {
			c := must(l.Accept())
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
}

// serve answers one line on each connection.
func serve(answer func(verb, rest string) string) {
	accept(func(c net.Conn) {
		if line, err := bufio.NewReader(c).ReadString('\n'); err == nil {
			verb, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
			fmt.Fprintln(c, answer(verb, rest))
		}
	})
}

// call sends a line to serve, and waits 300 ms for the answer.
func call(host string, words ...any) (string, error) {
	deadline := time.Now().Add(300 * time.Millisecond)
	c, err := (&net.Dialer{Deadline: deadline}).Dial("tcp", host+":7000")
	if err != nil {
		return "", err
	}
	defer c.Close()
	c.SetDeadline(deadline)
	fmt.Fprintln(c, words...)
	line, err := bufio.NewReader(c).ReadString('\n')
	return strings.TrimSuffix(line, "\n"), err
}

// insist repeats a call until it is answered.
func insist(host string, words ...any) string {
	for {
		if answer, err := call(host, words...); err == nil {
			return answer
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func syncFolder() {
	d := must(os.Open("."))
	defer d.Close()
	check(d.Sync())
}

// replace gives a file a new content atomically, but does not sync its folder.
func replace(name, content string) {
	f := must(os.Create(name + ".new"))
	must(f.WriteString(content))
	check(f.Sync())
	check(f.Close())
	check(os.Rename(name+".new", name))
}

func save(name, content string) {
	replace(name, content)
	syncFolder()
}

// load returns the content of a file, or "" if there is none.
func load(name string) string {
	content, _ := os.ReadFile(name)
	return string(content)
}
