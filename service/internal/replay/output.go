package replay

import (
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// Output captures os.Stdout, os.Stderr and the standard logger.
type Output struct {
	Stdout, Stderr *os.File // the original streams
	logger         io.Writer

	file *os.File
	read int64
	logs map[step][]string // nil: discard
}

// step is an input of a process.
type step struct {
	process model.ID
	Input
}

// Capture discards all output until Record or Release.
func Capture() (*Output, error) {
	o := &Output{Stdout: os.Stdout, Stderr: os.Stderr, logger: log.Writer()}
	return o, o.redirect(os.DevNull)
}

// Record writes the output of later replays to a new file, for Logs.
func (o *Output) Record(name string) error {
	o.Release()
	o.logs = map[step][]string{}
	return o.redirect(name)
}

// Logs returns the recorded lines that a process has written after an input.
func (o *Output) Logs(process model.ID, in Input) []string { return o.logs[step{process, in}] }

// Release restores the original streams.
func (o *Output) Release() {
	setStreams(o.Stdout, o.Stderr, o.logger)
	o.file.Close()
}

func (o *Output) redirect(name string) (err error) {
	if o.file, err = os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600); err == nil {
		setStreams(o.file, o.file, o.file)
	}
	return err
}

func setStreams(stdout, stderr *os.File, logger io.Writer) {
	os.Stdout, os.Stderr = stdout, stderr //tidy:unordered services write to these variables, and Release restores them
	log.SetOutput(logger)
}

// lines returns the lines written since the last call.
func (o *Output) lines() []string {
	if o.logs == nil {
		return nil
	}
	b, _ := io.ReadAll(io.NewSectionReader(o.file, o.read, 1<<20))
	o.read += int64(len(b))
	return strings.FieldsFunc(string(b), func(c rune) bool { return c == '\n' })
}

// recorder is the testing.TB for New. It writes logs to the output of the service, and ends the
// replay on errors.
type recorder struct {
	testing.TB
	r *replay
}

func (t *recorder) Output() io.Writer                 { return os.Stdout } // is captured
func (t *recorder) Log(args ...any)                   { fmt.Println(args...) }
func (t *recorder) Logf(format string, args ...any)   { fmt.Printf(format+"\n", args...) }
func (t *recorder) Fail()                             { t.Error("it calls t.Fail") }
func (t *recorder) Error(args ...any)                 { t.r.fail("New: " + fmt.Sprint(args...)) }
func (t *recorder) Errorf(format string, args ...any) { t.Error(fmt.Sprintf(format, args...)) }
func (t *recorder) FailNow()                          { t.Fatal("it calls t.FailNow") }
func (t *recorder) Fatal(args ...any)                 { t.Error(args...); runtime.Goexit() }
func (t *recorder) Fatalf(format string, args ...any) { t.Fatal(fmt.Sprintf(format, args...)) }
