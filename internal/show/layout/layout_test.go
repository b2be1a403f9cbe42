package layout

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestProgramIsWhatReadmeSays(t *testing.T) {
	sum := fmt.Sprintf("%x", sha256.Sum256(program(t)))
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(readme), sum) {
		t.Errorf("README.md does not name the SHA-256 of graphviz.wasm, %s", sum)
	}
}

// Each part of the module, known by one of its strings, has a licence text that the README links.
func TestLicences(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for mark, name := range map[string]string{
		"12.1.2": "graphviz", "rk_seed": "randomkit", "RBTreeCreate": "rbtree", "/accent3/": "apache-2.0",
		"wasm_bridge": "go-graphviz", "expat_2.6.3": "expat", "__wasilibc": "wasi-libc",
	} {
		if !bytes.Contains(program(t), []byte(mark)) {
			t.Errorf("graphviz.wasm no longer contains %s: check its licences", mark)
		}
		file := "licenses/" + name + ".txt"
		text, err := os.ReadFile(file)
		if err != nil || !bytes.Contains(text, []byte("WARRANT")) || !bytes.Contains(readme, []byte(file)) {
			t.Errorf("%s is no licence text, or README.md does not link it: %v", file, err)
		}
	}
}

const small = `digraph { rankdir=LR; a -> b [label="there"]; b -> a [label="and back"]; }`

func TestRenderIsTheSameEveryTime(t *testing.T) {
	for _, format := range []string{"svg", "json"} {
		first, err := Render(t.Context(), []byte(small), format)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(first, []byte("and back")) {
			t.Errorf("the label is not in the %s:\n%s", format, first)
		}
		again, err := Render(t.Context(), []byte(small), format)
		if err != nil || !bytes.Equal(again, first) {
			t.Errorf("drawn again as %s it differs: %v\n%s\nfirst it was\n%s", format, err, again, first)
		}
	}
}

func TestRenderSaysWhatIsWrong(t *testing.T) {
	tests := []struct{ dot, format, want string }{
		{`digraph { a -> `, "svg", "graphviz: cannot read the graph: Error: syntax error in line 1"},
		{``, "svg", "graphviz: cannot read the graph"},
		{small, "gif", `graphviz: cannot write the graph as gif: `},
	}
	for _, test := range tests {
		_, err := Render(t.Context(), []byte(test.dot), test.format)
		if err == nil || !strings.HasPrefix(err.Error(), test.want) {
			t.Errorf("%s as %s: error %v, want %s", test.dot, test.format, err, test.want)
		}
	}
}

// endless returns a graph for which Graphviz needs minutes.
func endless() []byte {
	var b bytes.Buffer
	b.WriteString("digraph {\n")
	for i := range 300 {
		for _, k := range []int{7, 31, 101} {
			fmt.Fprintf(&b, "%d -> %d [label=x];\n", i, i*k%299)
		}
	}
	b.WriteString("}")
	return b.Bytes()
}

func TestRenderEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := Render(ctx, endless(), "svg"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error %v, want that the deadline was exceeded", err)
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Render(cancelled, []byte(small), "svg"); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want that the context was cancelled", err)
	}
	if _, err := Render(t.Context(), []byte(small), "svg"); err != nil {
		t.Errorf("after a drawing that was broken off: %v", err)
	}
}

// Importing this package costs nothing before the first drawing.
func TestNothingHappensBeforeMain(t *testing.T) {
	self := exec.Command(os.Args[0], "-test.run=^$")
	self.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	out, err := self.CombinedOutput()
	if err != nil {
		t.Fatal(err)
	}
	inits := regexp.MustCompile(`(?m)^init (\S+) @.* (\d+) bytes, \d+ allocs$`).FindAllSubmatch(out, -1)
	if len(inits) == 0 {
		t.Fatalf("no init is traced:\n%s", out)
	}
	const much = 1 << 20 // go-graphviz takes 4 MB
	for _, i := range inits {
		if n, _ := strconv.Atoi(string(i[2])); n > much {
			t.Errorf("the init of %s takes %d bytes", i[1], n)
		}
	}
}

func program(t *testing.T) []byte {
	t.Helper()
	wasm, err := unpack()
	if err != nil {
		t.Fatal(err)
	}
	return wasm
}
