package runner

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/trace/tracelog"
)

type stamp = continuity.Stamp

func positionOf(p tracelog.Point) continuity.Position {
	return continuity.Position{Incarnation: p.Incarnation, Seq: p.Seq}
}

// randomID returns a positive number that a decoder accepts.
func randomID() int { return 1 + rand.IntN(maxNumber) }

// numbersOf lists the fields of a stamp in the order of its encoding, without Wipes.
func numbersOf(s *stamp) []*int {
	return []*int{&s.Folder, &s.Adopted, &s.Override, &s.Run, &s.Incarnation, &s.Resumed.Incarnation, &s.Resumed.Seq, &s.Durable.Incarnation, &s.Durable.Seq}
}

// appendStamps puts the counts of wipes last, where v0.1.4 ignores them.
func appendStamps(dst []byte, stamps ...stamp) []byte {
	for _, s := range stamps {
		for _, number := range numbersOf(&s) {
			dst = appendNumbers(dst, *number)
		}
	}
	for _, s := range stamps {
		dst = appendNumbers(dst, s.Wipes)
	}
	return dst
}

// stamps is the inverse of appendStamps.
func (d *decoder) stamps(count int) []stamp {
	stamps := make([]stamp, count)
	for i := range stamps {
		for _, number := range numbersOf(&stamps[i]) {
			*number = d.int()
		}
	}
	for i := 0; i < count && len(d.rest) > 0; i++ {
		stamps[i].Wipes = d.int()
	}
	return stamps
}

// stampsField is in the identity of a packet. Earlier releases ignore it.
const stampsField = "stamps"

func fieldStart(name string) []byte { return []byte(`,"` + name + `":"`) }

// withField adds a field of bytes to a result of lengthAndJSON. It is much cheaper than encoding the object again.
func withField(object []byte, name string, value []byte) []byte {
	text := (&decoder{rest: object}).bytes()
	text = slices.Concat(text[:len(text)-1], fieldStart(name), base64.StdEncoding.AppendEncode(nil, value), []byte(`"}`))
	return append(binary.AppendUvarint(nil, uint64(len(text))), text...)
}

// cutField removes from a JSON object the field that withField has added. If there is none, the value is nil.
func cutField(text []byte, name string) (object, value []byte) {
	before, encoded, found := bytes.Cut(text, fieldStart(name))
	value, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSuffix(encoded, []byte(`"}`)))
	if !found || err != nil {
		return text, nil
	}
	return append(slices.Clip(before), '}'), value
}
