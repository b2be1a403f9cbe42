package plan

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// format is the version of files and words.
const format = "caulk/plan/v1"

type stored struct {
	Format   string
	Property string `json:",omitzero"` // for people
	Plan
}

// File returns a plan that violates a property as the content of a file.
func (p Plan) File(property string) []byte {
	content, _ := json.MarshalIndent(stored{format, property, p}, "", "\t") // it has only plain values
	return append(content, '\n')
}

// Parse is the inverse of File.
func Parse(content []byte) (Plan, error) {
	var s stored
	if err := json.Unmarshal(content, &s); err != nil {
		return Plan{}, errors.New("it is no plan of a cluster")
	}
	if s.Format != format {
		return Plan{}, fmt.Errorf("it has the format %.40q, not %s", s.Format, format)
	}
	return s.Plan, s.check()
}

// Longest is the limit of the times in a plan. It keeps their sums from overflowing.
const Longest = 10_000 * time.Hour

func (p Plan) check() error {
	isSpan := func(d time.Duration) bool { return 0 <= d && d <= Longest }
	if p.Preempt < 0 || !isSpan(p.Jitter) || !isSpan(p.Lag) || !isSpan(p.Focus) || p.Drift < 0 || p.Drift > 500_000 {
		return errors.New("its noise is out of range")
	}
	for i, s := range p.Steps {
		switch {
		case s.Kind != Action && !slices.Contains(Faults(), s.Kind):
			return fmt.Errorf("step %d has the unknown kind %.40q", i+1, s.Kind)
		case !isSpan(s.At) || !isSpan(s.For) || s.Node < All || s.After < 0:
			return fmt.Errorf("step %d has a number that is out of range", i+1)
		case s.After > 0 && !s.Kind.IsLocal(), s.After == 0 && s.Kind == Stall:
			return fmt.Errorf("step %d has an After that does not fit its kind", i+1)
		}
	}
	return nil
}

// dictionary makes words short. A change of it is a change of the format.
const dictionary = `"LosesAll":true,"Splits":true,"Drift":,"Lag":,"Jitter":,"Preempt":,"Shuffle":true,"AtDisk":true,"After":,"Peers":powerpausestallpartitionmutedeafenslowlossyreset` +
	`{"Format":"caulk/plan/v1","Seed":,"MustStart":true,"Steps":[{"At":000000,"Kind":"crash","Node":0,"For":00000},{"At":00000,"Kind":"action","Node":0,"Name":"","Arg":}]}`

// letters need no quotes in a shell, and have no hyphen.
var letters = base64.NewEncoding("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_/").WithPadding(base64.NoPadding)

// Word returns a plan as one word for a command line.
func (p Plan) Word() string {
	content, _ := json.Marshal(stored{Format: format, Plan: p}) // it has only plain values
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
