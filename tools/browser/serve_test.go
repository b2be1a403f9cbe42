package browser

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/model"
)

// serve runs caulk serve until the test ends, and returns the address of the page.
func serve(t *testing.T, args ...string) string {
	t.Helper()
	return serveList(t, algos.All(), args...)
}

func serveList(t *testing.T, list []model.Algorithm, args ...string) string {
	t.Helper()
	out, in := io.Pipe()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer in.Close()
		streams := cli.Streams{In: strings.NewReader(""), Out: in, Err: t.Output()}
		status := cli.Run(t.Context(), list, append([]string{"caulk", "serve"}, args...), streams)
		if status != 0 {
			t.Errorf("serve ended with %d", status)
		}
	}()
	t.Cleanup(func() { <-ended })
	address, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(address)
}
