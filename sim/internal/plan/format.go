package plan

import (
	"bytes"
	"cmp"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/sim/internal/legacy"
)

// format is the version of new files and words.
const format = "caulk/plan/v5"

type stored struct {
	Format   string
	Property string `json:",omitzero"` // for people
	Plan
}

func (p Plan) stored(property string) stored {
	version := cmp.Or(string(p.OldFormat), format)
	p.OldFormat = ""
	return stored{version, property, p}
}

// File returns a plan that violates a property as the content of a file.
func (p Plan) File(property string) []byte {
	content, _ := json.MarshalIndent(p.stored(property), "", "\t") // it has only plain values
	return append(content, '\n')
}

// Parse is the inverse of File. An error names the line.
func Parse(content []byte) (Plan, error) {
	var s stored
	if err := textfile.Unmarshal(content, &s); err != nil {
		return Plan{}, fmt.Errorf("it is no plan of a cluster: %w", err)
	}
	if path, err := s.check(); err != nil {
		return Plan{}, fmt.Errorf("line %d: %w", textfile.LineOf(content, path...), err)
	}
	s.OldFormat = s.oldFormat()
	return s.Plan, nil
}

// oldFormat returns the file's format if it is an earlier one, and otherwise "".
func (s stored) oldFormat() legacy.Format {
	f := legacy.Format(s.Format)
	if !slices.Contains(legacy.Formats(), f) {
		return ""
	}
	return f
}

// Longest is the limit of the times in a plan. It keeps their sums from overflowing.
const Longest = 10_000 * time.Hour

// number is a field with its range.
type number struct {
	name               string
	value, least, most int64
}

func span(name string, d time.Duration) number { return number{name, int64(d), 0, int64(Longest)} }

func atLeast(name string, n, least int) number {
	return number{name, int64(n), int64(least), math.MaxInt64}
}

// outOfRange returns the name of the first number that is out of its range, or "".
func outOfRange(numbers ...number) string {
	for _, n := range numbers {
		if n.value < n.least || n.value > n.most {
			return n.name
		}
	}
	return ""
}

// check returns the first mistake, and the path to its value in the file.
func (s stored) check() (path []string, err error) {
	if s.Format != format && s.oldFormat() == "" {
		return []string{"Format"}, fmt.Errorf("it has the format %.40q, not %s", s.Format, format)
	}
	field := outOfRange(atLeast("Preempt", s.Preempt, 0), number{"Buffers", int64(s.Buffers), 0, 1 << 30},
		span("Jitter", s.Jitter), span("Lag", s.Lag), span("Skew", s.Skew), span("Focus", s.Focus), number{"Drift", s.Drift, 0, 500_000})
	if field != "" {
		return []string{field}, fmt.Errorf("its noise is out of range in %q", field)
	}
	for i, step := range s.Steps {
		if field, err := step.check(); err != nil {
			return []string{"Steps", strconv.Itoa(i), field}, fmt.Errorf("step %d has %w", i+1, err)
		}
	}
	return nil, nil
}

func (s Step) check() (field string, err error) {
	field = outOfRange(span("At", s.At), span("For", s.For), atLeast("Node", s.Node, All), atLeast("After", s.After, 0), atLeast("Skip", s.Skip, 0), span("Ahead", s.Ahead.Abs()))
	switch {
	case s.Kind != Action && !slices.Contains(Faults(), s.Kind):
		return "Kind", fmt.Errorf("the unknown kind %.40q", s.Kind)
	case !slices.Contains(Accesses(), s.Access):
		return "Access", fmt.Errorf("the unknown access %.40q", s.Access)
	case field != "":
		return field, fmt.Errorf("a number that is out of range in %q", field)
	case s.IsReadOnly && s.Kind != DiskError, s.IsReadOnly && s.Access != "":
		return "IsReadOnly", errors.New("IsReadOnly, which fits only a diskerror without an Access")
	case s.AtDisk && s.AtLock:
		return "AtLock", errors.New("both AtDisk and AtLock")
	case s.AtNested && (s.Kind != Stall || s.AtDisk || s.AtLock):
		return "AtNested", errors.New("AtNested, which fits only a stall without AtDisk and AtLock")
	case s.After > 0 && !s.Kind.IsLocal(), s.After == 0 && s.Kind == Stall:
		return "After", errors.New("an After that does not fit its kind")
	}
	return "", nil
}

// dictionary makes words short. A change of it is a change of the format.
const dictionary = `"LosesAll":true,"Splits":true,"Drift":,"Lag":,"Jitter":,"Preempt":,"Shuffle":true,"AtDisk":true,"After":,"Peers":powerpausestallpartitionmutedeafenslowlossyreset` +
	`{"Format":"caulk/plan/v1","Seed":,"MustStart":true,"Steps":[{"At":000000,"Kind":"crash","Node":0,"For":00000},{"At":00000,"Kind":"action","Node":0,"Name":"","Arg":}]}`

// letters need no quotes in a shell, and have no hyphen.
var letters = base64.NewEncoding("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_/").WithPadding(base64.NoPadding)

// Word returns a plan as one word for a command line.
func (p Plan) Word() string {
	p.Trace = 0
	content, _ := json.Marshal(p.stored("")) // it has only plain values
	var packed bytes.Buffer
	w, _ := flate.NewWriterDict(&packed, flate.BestCompression, []byte(dictionary)) // the level is valid
	w.Write(content)
	w.Close()
	return letters.EncodeToString(packed.Bytes())
}

// ParseWord is the inverse of Word.
func ParseWord(word string) (p Plan, ok bool) {
	const most = 16 << 20
	packed, err := letters.DecodeString(word)
	if err != nil {
		return p, false
	}
	content, err := io.ReadAll(io.LimitReader(flate.NewReaderDict(bytes.NewReader(packed), []byte(dictionary)), most))
	if err != nil {
		return p, false
	}
	p, err = Parse(content)
	return p, err == nil
}
