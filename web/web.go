// Package web serves a page on which users step through a system move by move. It shows the
// agents' states, the network, the diagram, and the path as a sequence diagram.
//
// The page loads nothing from other servers. Its address contains the setting and the path, so
// that a link restores both on another machine. The server is stateless, and limits the work
// for each request. It accepts requests only for IP addresses, localhost and the configured
// host, which prevents DNS rebinding.
package web

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/internal/sys/hostname"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

//go:embed static
var static embed.FS

// ownFiles returns the files that this package adds to those of the viewer.
func ownFiles() fs.FS {
	files, err := fs.Sub(static, "static")
	if err != nil {
		panic(err) // the folder is embedded
	}
	return files
}

// Config configures the page.
type Config struct {
	Algorithms []model.Algorithm
	Flags      string // the initial setting, as flags of the command line

	// System makes the system that such flags describe. The page shows its errors, which
	// are one line.
	System func(ctx context.Context, flags []string) (model.System, error)

	// Test returns a Go test that replays a path. expr is a Go expression of type
	// []model.Algorithm. If it is empty but needed, Test returns ErrNoExpr.
	Test func(sys *model.System, path trace.Path, expr string) ([]byte, error)

	Name string // runs the program, in the commands that the page shows
	Host string // another host name for which requests are accepted; may be empty

	// Path is a path in the setting of Flags, at whose end the page opens. It can be nil.
	Path *trace.Path

	// Command is the command line that has made the report of HTML, or one that Handler shows as long
	// as the setting is that of Flags. If it is empty, the page shows one that explores the setting.
	Command string
}

// explore returns the command that explores a system.
func (c Config) explore(sys *model.System) string {
	return c.Name + " explore " + shell.Line(timeouts.Flags(sys)...)
}

// commandOf returns the command that the page shows for the system of some flags.
func (c Config) commandOf(flags string, sys *model.System) string {
	if c.Command != "" && flags == c.Flags {
		return c.Command
	}
	return c.Name + " explore " + shell.Line(flagsOf(sys, flags)...)
}

var without = regexp.MustCompile(`(?:^|\s)--without[ =]([\w-]+)`)

// flagsOf returns all flags of a system that some others have made. A setting does not say what it lacks of the defaults.
func flagsOf(sys *model.System, given string) []string {
	flags := timeouts.Flags(sys)
	for _, match := range without.FindAllStringSubmatch(given, -1) {
		flags = append(flags, "--without", match[1])
	}
	return flags
}

// ErrNoExpr means that a test needs an expression for the algorithms. The page then asks for one.
var ErrNoExpr = errors.New("enter the argument of cli.Main in your main function: a Go expression of type []model.Algorithm")

// Limits of a request.
const (
	maxRequest    = 1 << 20 // of a request
	maxMoves      = 2000    // of a path
	maxDrawnMoves = 200     // moves of a sequence diagram
	maxStates     = 500_000 // of a search
	maxTime       = 20 * time.Second
	maxFindTime   = 2 * time.Minute // of a search that can go on with an effort
	handlerTime   = 2 * time.Second // of one call of the user's code
)

// Handler returns the handler that serves the page. It calls the functions of the algorithms
// from several goroutines.
func Handler(c Config) http.Handler {
	s := &server{c}
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(viewer.Files()))
	mux.Handle("GET /setting.js", http.FileServerFS(ownFiles()))
	mux.HandleFunc("GET /api/algorithms", s.algorithms)
	mux.HandleFunc("GET /api/doc/{name}", s.doc)
	mux.HandleFunc("POST /api/state", answer(s.state))
	mux.HandleFunc("POST /api/find", answerWithin(maxFindTime, s.find))
	mux.HandleFunc("POST /api/history", answer(s.history))
	mux.HandleFunc("POST /api/diagram", answer(s.diagram))
	mux.HandleFunc("POST /api/file", answer(s.file))
	return s.protect(mux)
}

type server struct{ Config }

// protect rejects requests for other hosts, and sets the security headers.
func (s *server) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.isOwnHost(r.Host) {
			http.Error(w, fmt.Sprintf("%s is not a name of this server: open the address that %s serve prints", r.Host, s.Name), http.StatusForbidden)
			return
		}
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-cache")
		next.ServeHTTP(w, r)
	})
}

// isOwnHost reports whether a host is this server. An IP address cannot be redirected to another
// machine, but a name can.
func (s *server) isOwnHost(host string) bool {
	isConfigured := s.Host != "" && strings.EqualFold(hostname.Of(host), s.Host)
	return hostname.Own(host) || isConfigured
}

// answer returns a handler that decodes a JSON request, calls f, and encodes the answer. The
// page shows errors, which are one line.
func answer[Q, A any](f func(context.Context, Q) (A, error)) http.HandlerFunc {
	return answerWithin(maxTime, f)
}

// answerWithin is answer with a time limit of its own.
func answerWithin[Q, A any](limit time.Duration, f func(context.Context, Q) (A, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.Header.Get("Content-Type"), "application/json") {
			http.Error(w, "the request must be application/json", http.StatusUnsupportedMediaType)
			return
		}
		var q Q
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(&q); err != nil {
			writeError(w, fmt.Errorf("the request cannot be read: %w", err))
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), limit)
		defer cancel()
		a, err := f(ctx, q)
		if err != nil {
			writeError(w, err)
			return
		}
		writeJSON(w, http.StatusOK, a)
	}
}

func writeError(w http.ResponseWriter, err error) {
	status := http.StatusUnprocessableEntity
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		status, err = http.StatusServiceUnavailable, errors.New("it took longer than this page waits")
	}
	writeJSON(w, status, map[string]any{"error": err.Error(), "noExpr": errors.Is(err, ErrNoExpr)})
}

func writeJSON(w http.ResponseWriter, status int, a any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false) // drawings contain many < and >
	_ = e.Encode(a)        // an error means that the client is gone
}
