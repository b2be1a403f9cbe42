package link

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/port"
)

func TestOnlyANodeAcceptsOrLosesAPacket(t *testing.T) {
	large := make([]byte, port.MaxPacket+1)
	for _, c := range []struct {
		status     int
		body       string
		isAccepted bool
	}{
		{200, stampsPrefix, true}, {307, "", true}, {308, "", true},
		{200, "", false}, {200, "<html>sign in</html>", false}, {204, "", false}, {301, "", false}, {302, "", false}, {303, "", false},
		{400, "Bad Request", false}, {403, "", false}, {404, "", false}, {413, "", false}, {502, "", false}, {503, "no upstream", false},
	} {
		t.Run(fmt.Sprint(c.status), func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body) // the sender gets the error
				if r.URL.Path == "/" {
					w.Header().Set("Location", "/node")
					w.WriteHeader(c.status)
					fmt.Fprint(w, c.body)
					return
				}
				fmt.Fprint(w, stampsPrefix)
			}))
			defer server.Close()
			var log lines
			s := newNet(t, Config{Self: 1, Peers: map[model.ID]string{2: server.Listener.Addr().String()}, Log: nodelog.New(log.add, nil)})
			for _, packet := range [][]byte{large[:10], large} {
				if err := s.Transport.Send(t.Context(), 2, packet); (err == nil) != c.isAccepted || errors.Is(err, errLost) {
					t.Errorf("%d bytes: %v", len(packet), err)
				}
			}
			if isLoggedOnce := strings.Count(log.String(), "agent 2") == 1; isLoggedOnce == c.isAccepted {
				t.Errorf("the log is %q", log.String())
			}
		})
	}
}
