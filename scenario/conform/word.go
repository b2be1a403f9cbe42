package conform

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// word names a sequence on a command line. It depends on neither the seed nor the node.
type word struct {
	agent, start uint32
	crashAt      uint32 // the write in place of which the node crashes in its last step, from 1; or 0
	moves        string // their digests
}

const (
	wordFormat   = "%d.%d.%d.m%s"
	digestLength = 5
)

func (w word) String() string { return fmt.Sprintf(wordFormat, w.agent, w.start, w.crashAt, w.moves) }

func parseWord(text string) (w word, ok bool) {
	_, _ = fmt.Sscanf(text, wordFormat, &w.agent, &w.start, &w.crashAt, &w.moves) // there can be no moves
	return w, w.String() == text && len(w.moves)%digestLength == 0
}

func wordOf(s sequence) word {
	var moves strings.Builder
	for _, m := range s.moves {
		moves.WriteString(digestOf(m))
	}
	w := word{agent: uint32(s.agent), start: uint32(s.start), moves: moves.String()}
	if s.isTorn() {
		w.crashAt = uint32(s.last().writes + 1)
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
	switch {
	case w.crashAt == 0:
		return s, nil
	case s.last().canTear() && slices.Contains(c.sys.Restart, s.agent):
		return c.torn(s, int(w.crashAt-1)), nil
	}
	return sequence{}, errOtherModel
}
