package conform

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// word names a sequence on a command line. It depends on neither the seed nor the node.
type word struct {
	agent, start uint32
	moves        string // their digests
	writes       []int  // of each step in which the node crashes
}

const digestLength = 5

func (w word) String() string {
	text := fmt.Sprintf("%d.%d.m%s", w.agent, w.start, w.moves)
	for _, n := range w.writes {
		text += fmt.Sprint(".", n)
	}
	return text
}

func parseWord(text string) (w word, ok bool) {
	var rest string
	_, _ = fmt.Sscanf(text, "%d.%d.m%s", &w.agent, &w.start, &rest) // the last line finds any mistake
	parts := strings.Split(rest, ".")
	w.moves = parts[0]
	for _, part := range parts[1:] {
		n, _ := strconv.ParseUint(part, 10, 16)
		w.writes = append(w.writes, int(n))
	}
	return w, w.String() == text && len(w.moves)%digestLength == 0
}

func wordOf(s sequence) word {
	var moves strings.Builder
	for _, m := range s.moves {
		moves.WriteString(digestOf(m))
	}
	w := word{agent: uint32(s.agent), start: uint32(s.start), moves: moves.String()}
	for _, at := range s.steps {
		if at.isTorn {
			w.writes = append(w.writes, at.writes)
		}
	}
	return w
}

func digestOf(m model.Move) string {
	sum := crc32.ChecksumIEEE(fmt.Appendln(nil, m.Kind, m.From, m.To, m.Action, m.Choice, canonical.Format(m.Body)))
	return base32.StdEncoding.EncodeToString(binary.BigEndian.AppendUint32(nil, sum))[:digestLength]
}

var errOtherModel = errors.New("the model no longer has this sequence: run the test without -caulk.path")

func (c *checker) sequenceOf(w word) (sequence, error) {
	if !slices.Contains(c.agents, model.ID(w.agent)) || w.start >= uint32(len(c.sys.AllStarts())) {
		return sequence{}, errOtherModel
	}
	p, err := c.replayer.repeat(run{start: int(w.start)})
	if err != nil {
		return sequence{}, err
	}
	for digest := range slices.Chunk([]byte(w.moves), digestLength) {
		choices, err := c.replayer.Moves(p.end())
		if err != nil {
			return sequence{}, err
		}
		i := slices.IndexFunc(choices, func(c stepper.Choice) bool { return c.Panic == nil && digestOf(moveOf(c)) == string(digest) })
		if i < 0 {
			return sequence{}, errOtherModel
		}
		p.add(choices[i])
	}
	s := c.partOf(p.run, model.ID(w.agent))
	for i, at := range s.steps {
		if at.isTorn && len(w.writes) > 0 {
			s.steps[i].writes, w.writes = w.writes[0], w.writes[1:]
		}
	}
	switch {
	case len(w.writes) == 0:
		return s, nil
	case s.last().canTear() && slices.Contains(c.sys.Restart, s.agent):
		return c.torn(s, w.writes[0]), nil
	}
	return sequence{}, errOtherModel
}
