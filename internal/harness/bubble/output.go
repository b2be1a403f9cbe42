package bubble

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// Output captures os.Stdout, os.Stderr and the standard logger in a file; while a bubble runs, also what is written to the original streams.
type Output struct {
	Stdout, Stderr *os.File // the original streams

	own     [3]os.File // what Stdout, Stderr and firstStderr point to, unless they are diverted
	logger  io.Writer
	file    *os.File
	steps   *os.File // see SetLastSteps
	dismiss func()   // ends the reporter
}

// firstStderr is the stream that loggers in package-level variables have got. With go test -json, package testing later sets
// os.Stderr to os.Stdout.
var firstStderr = os.Stderr

func capture(t *testing.T, fatal func(message string)) (*Output, error) {
	o := &Output{Stdout: os.Stdout, Stderr: os.Stderr, own: [3]os.File{*os.Stdout, *os.Stderr, *firstStderr}}
	err := useLogger(func() { o.logger = log.Writer() })
	if err != nil {
		return nil, err
	}
	o.file, err = os.CreateTemp("", "caulk-log")
	if err == nil {
		o.steps, err = os.CreateTemp("", "caulk-steps")
	}
	if err != nil {
		o.removeFiles()
		return nil, fmt.Errorf("cannot capture the output of the service: %w", err)
	}
	o.dismiss = o.startReporter(t.Name())
	setStreams(o.file, o.file)
	log.SetOutput(logWriter{o.file, fatal})
	return o, nil
}

// release restores the streams. It returns an error if the logger has to stay as it is.
func (o *Output) release() error {
	setStreams(o.Stdout, o.Stderr)
	err := useLogger(func() { log.SetOutput(o.logger) })
	o.dismiss()
	o.removeFiles()
	return err
}

// useLogger calls a function that takes the mutex of the standard logger, and gives up if it does not get that. The
// logger holds its mutex while it calls its writer, which can be the service's and never return.
func useLogger(f func()) error {
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()
	for {
		select {
		case <-done:
			return nil
		case <-time.After(time.Second):
		}
		if _, found := WaiterOutside(); found {
			return errors.New("the standard logger stays locked, since a goroutine has not returned from its writer: whatever logs in this program will hang")
		}
	}
}

func (o *Output) removeFiles() {
	for _, f := range []*os.File{o.file, o.steps} {
		if f != nil {
			f.Close()
			os.Remove(f.Name())
		}
	}
}

func setStreams(stdout, stderr *os.File) {
	os.Stdout, os.Stderr = stdout, stderr //tidy:unordered services write to these variables, and release restores them
}

// divert makes the original streams write to the file, until restore. Loggers in package-level variables have got them
// before the test began. So has package testing, whose output must not be captured, and which writes between two runs of a bubble.
//
//go:norace
func (o *Output) divert() {
	for _, stream := range o.streams() {
		*stream = *o.file
	}
}

// restore undoes divert. Both replace one pointer in each stream, on one processor, so a writer gets the old file or the new one.
//
//go:norace
func (o *Output) restore() {
	for i, stream := range o.streams() {
		*stream = o.own[i]
	}
}

func (o *Output) streams() [3]*os.File { return [...]*os.File{o.Stdout, o.Stderr, firstStderr} }

// Take returns the lines written since its last call, up to a megabyte.
func (o *Output) Take() []string {
	text, _ := io.ReadAll(io.NewSectionReader(o.file, 0, 1<<20))
	if len(text) > 0 {
		o.file.Truncate(0)
		o.file.Seek(0, io.SeekStart)
	}
	return strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' })
}

// logWriter is the output of the standard logger. It notices log.Fatal before the program exits.
type logWriter struct {
	file  *os.File
	fatal func(message string)
}

func (w logWriter) Write(line []byte) (int, error) {
	for f := range frames(4) {
		if strings.HasPrefix(f.Function, "log.Fatal") || strings.HasPrefix(f.Function, "log.(*Logger).Fatal") {
			w.fatal(withoutTime(string(line)))
		}
	}
	return w.file.Write(line)
}

func withoutTime(line string) string {
	line = strings.TrimPrefix(line, log.Prefix())
	for _, flags := range []int{log.Ldate, log.Ltime | log.Lmicroseconds} {
		if log.Flags()&flags != 0 {
			_, line, _ = strings.Cut(line, " ")
		}
	}
	return strings.TrimSpace(line)
}

const lastWords = `
caulk: the program has ended while %s checked a service. If the service has ended it:
  - a panic in a goroutine of its own: to see the path to it, recover it there, and pass it to the t.Error of New
  - os.Exit, or a logger's Fatal: return an error instead
  - "synctest ... from outside bubble": a channel, timer or context outlives its service; make it in New, and use New's t.Context
The last new steps of a process, and then the last output of the service:`

// SetLastSteps records lines that are shown if the program ends unexpectedly, in place of the earlier ones.
func (o *Output) SetLastSteps(lines []byte) {
	o.steps.WriteAt(append(lines, '\n'), 0) // an empty line ends them
}

// startReporter starts a process that explains it if this program ends before dismiss is called. Go
// cannot intercept os.Exit or a panic in another goroutine, and the captured output would be lost.
// Without a shell, there is no reporter.
func (o *Output) startReporter(test string) (dismiss func()) {
	const script = `read -r dismissed || { printf '%s\n' "$1"; sed '/^$/q' "$2"; tail -n 5 "$3"; rm -f "$2" "$3"; }`
	reporter := exec.Command("sh", "-c", script, "caulk", fmt.Sprintf(lastWords, test), o.steps.Name(), o.file.Name())
	reporter.Stdout = o.Stderr
	pipe, err := reporter.StdinPipe()
	if err == nil {
		err = reporter.Start()
	}
	return func() {
		if err == nil {
			fmt.Fprintln(pipe)
			reporter.Wait()
		}
	}
}
