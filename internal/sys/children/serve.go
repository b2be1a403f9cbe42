package children

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"
)

// parent is nil unless this process is a child. It listens from the start, so that the child also ends if
// its parent dies before the program gets to the search.
var parent = listen()

type link struct {
	search   string
	requests chan []byte
	ctx      context.Context // it ends with the input
	answers  *os.File
}

func listen() *link {
	search := os.Getenv(variable)
	if search == "" {
		return nil
	}
	os.Unsetenv(variable)       // a process that the user's code starts is no child of a search
	signal.Ignore(os.Interrupt) // a terminal sends it to all, but the parent decides what follows
	ctx, cancel := context.WithCancel(context.Background())
	l := &link{search: search, requests: make(chan []byte, 1), ctx: ctx, answers: os.Stdout}
	lines := bufio.NewScanner(os.Stdin)
	go func() {
		for lines.Scan() {
			l.requests <- slices.Clone(lines.Bytes())
		}
		cancel()
		close(l.requests)
		time.Sleep(grace)
		os.Exit(1)
	}()
	return l
}

// IsChild reports whether a search has started this process. It should then write no files.
func IsChild() bool { return parent != nil }

// MustServe reports whether this process is a child for the search of a context.
func MustServe(ctx context.Context) bool {
	asked, has := ctx.Value(commandKey{}).(command)
	return has && IsChild() && asked.search == parent.search
}

// Serve answers the requests of the parent until it has no more. The context ends if the parent wants an
// answer at once.
func Serve[Request, Answer any](answer func(context.Context, Request) Answer) error {
	for line := range parent.requests {
		var request Request
		if err := json.Unmarshal(line, &request); err != nil {
			return err
		}
		text, err := json.Marshal(answer(parent.ctx, request))
		if err != nil {
			return err
		}
		// A handler can have printed half a line.
		if _, err := fmt.Fprintf(parent.answers, "\n%s%s\n", mark, text); err != nil {
			return err
		}
	}
	return nil
}

// OfTest returns the arguments with which this test binary runs only the tests that match a pattern. It
// keeps the user's own flags, and those of package testing that can change what a test does. The
// others name files that only the parent may write, or repeat the test.
func OfTest(pattern string) []string {
	var overrides []string
	flag.Visit(func(f *flag.Flag) {
		isKept := f.Name == "test.short" || f.Name == "test.skip" || !strings.HasPrefix(f.Name, "test.")
		if !isKept {
			overrides = append(overrides, "-"+f.Name+"="+f.DefValue)
		}
	})
	args := OfProgram()
	end := max(0, len(args)-flag.NArg())
	if end > 0 && args[end-1] == "--" {
		end--
	}
	return slices.Concat(args[:end], overrides, []string{"-test.run=" + pattern}, args[end:])
}
