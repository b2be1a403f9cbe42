// Package output delivers the results of a command: the readable report, and the files that flags
// ask for.
package output

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/validate"
)

// Files are the destinations of a command's results.
type Files struct {
	call     *command.Call
	readable io.Writer // the stream for the readable report
	targets  []target
}

// Open checks that the files in some flags can be written, so that errors come before the work. It
// changes nothing, and records errors in the Call.
func Open(c *command.Call, flags ...string) *Files {
	f := &Files{call: c, readable: c.Stdout}
	for _, flag := range flags {
		if !c.IsSet(flag) {
			continue
		}
		t, other := f.probe(flag)
		if other != "" {
			c.Failf("--%s and --%s both go to %s", other, flag, t.name)
		}
		if t.isCheckpoint() {
			c.Check(command.Hintf("choose another name, or remove it", "--%s would overwrite the checkpoint %s", flag, t.name))
		}
		if t.path == "" {
			f.readable = c.Stderr
		}
		f.targets = append(f.targets, t)
	}
	f.ProtectInputs(c.Args...)
	if traceFile, _, hasStep := strings.CutLast(c.String("from"), "@"); hasStep {
		_, traces, _ := validate.Setting([]string{filepath.Dir(traceFile)}) // the command reports an error itself
		f.ProtectInputs(traces...)
	}
	return f
}

// ProtectInputs checks that no output replaces one of some files that the command reads. Open has done so for its arguments.
func (f *Files) ProtectInputs(names ...string) {
	for _, t := range f.targets {
		isReplaced := func(name string) bool { return t.path != "" && !t.special && wholefile.IsSame(name, t.path) }
		if slices.ContainsFunc(names, isReplaced) {
			f.call.Check(command.Hintf("choose another name", "--%s would overwrite %s, which the command reads", t.flag, t.name))
		}
	}
}

// Protect checks that the file in another flag can be written, and that no output replaces it.
func (f *Files) Protect(flag string) {
	if !f.call.IsSet(flag) {
		return
	}
	if t, other := f.probe(flag); other != "" {
		f.call.Failf("--%s would overwrite the file of --%s: %s", other, flag, t.name)
	}
}

// probe returns the target of a flag, and the other flag that has the same target, if any.
func (f *Files) probe(flag string) (t target, other string) {
	t, err := newTarget(f.call.String(flag))
	f.call.Check(err)
	t.flag = flag
	if i := slices.IndexFunc(f.targets, t.same); i >= 0 {
		other = f.targets[i].flag
	}
	return t, other
}

func (t target) isCheckpoint() bool {
	if t.path == "" || t.special {
		return false
	}
	_, err := explorer.ReadCheckpoint(t.path)
	return err == nil
}

// Contents has the function that renders a file, by the name of its flag.
type Contents map[string]func(io.Writer) error

// Deliver writes the readable report, the result for --json, and the other files that have contents.
// It writes as many of them as it can.
func (f *Files) Deliver(result any, others Contents, readable func(*terminal.Page)) error {
	var failure error
	if !f.call.Bool("quiet") {
		page := terminal.NewPage(f.readable, f.call.Bool("verbose"))
		readable(page)
		if _, err := io.WriteString(f.readable, page.String()); err != nil {
			failure = wholefile.CannotWrite("the report", err)
		}
	}
	all := Contents{"json": func(w io.Writer) error { return JSON(w, result) }}
	maps.Copy(all, others)
	for _, t := range f.resultFirst() {
		if all[t.flag] == nil {
			continue
		}
		var b bytes.Buffer
		if err := all[t.flag](&b); err != nil {
			failure = errors.Join(failure, fmt.Errorf("cannot draw %s: %w", t.name, err))
		} else {
			failure = errors.Join(failure, f.Write(t.flag, b.Bytes()))
		}
	}
	return failure
}

// resultFirst returns the targets with that of --json first, because an interrupt can leave no time for the others.
func (f *Files) resultFirst() []target {
	i := slices.IndexFunc(f.targets, func(t target) bool { return t.flag == "json" })
	if i < 0 {
		return f.targets
	}
	return slices.Concat(f.targets[i:i+1], f.targets[:i], f.targets[i+1:])
}

// Write writes the file of a flag that was passed to Open, and is set.
func (f *Files) Write(flag string, data []byte) error {
	i := slices.IndexFunc(f.targets, func(t target) bool { return t.flag == flag })
	t := f.targets[i]
	if t.path != "" && !t.special { // a temporary file would remain; a pipe, in contrast, can block for ever
		defer f.call.Watchdog.Pause()()
	}
	return t.write(data, f.call.Stdout)
}

// JSON writes indented JSON. It leaves < and > as they are, for the arrows in labels.
func JSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// target is standard output, or a file that is replaced atomically.
type target struct {
	flag    string
	name    string // as given by the user
	path    string // absolute, with symbolic links resolved; empty for standard output
	special bool   // a device or a pipe, which can be written but not replaced
}

// newTarget checks that the file can be written, without changing anything.
func newTarget(name string) (target, error) {
	if name == "-" {
		return target{name: name}, nil
	}
	path, err := filepath.Abs(wholefile.Follow(name))
	if err != nil {
		return target{}, err
	}
	t := target{name: name, path: path}
	if info, err := os.Stat(t.path); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		t.special = true
		return t, nil
	}
	if err := wholefile.Probe(t.path); err != nil {
		return t, wholefile.CannotWrite(name, err)
	}
	return t, nil
}

// same reports whether two targets are the same file. A device can take several outputs.
func (t target) same(other target) bool { return t.path == other.path && !t.special }

// write writes the data. An existing file is replaced atomically, or stays unchanged.
func (t target) write(data []byte, stdout io.Writer) error {
	if t.path == "" {
		if _, err := stdout.Write(data); err != nil {
			return fmt.Errorf("cannot write to standard output: %w", err)
		}
		return nil
	}
	if err := t.writeFile(data); err != nil {
		return wholefile.CannotWrite(t.name, err)
	}
	return nil
}

func (t target) writeFile(data []byte) error {
	if t.special {
		return os.WriteFile(t.path, data, 0o666)
	}
	return wholefile.Write(t.path, data)
}
