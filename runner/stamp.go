package runner

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/trace/tracelog"
)

// stamp says from which data a node runs. Each packet has that of its sender, and the last one that the sender has
// accepted from the receiver. So both can tell whether a node has forgotten something. The zero value means unknown.
type stamp struct {
	folder   int // the random identity of the storage
	adopted  int // the incarnation that has given the identity to a record; 0 if the storage was empty
	override int // the highest Config.Incarnation so far, or the incarnation after a wipe that the system allows

	run         int // random, because a backup can repeat an incarnation
	incarnation int
	resumed     position // of the record with which this run has begun
	durable     position // of the present record
}

// position is the incarnation and the seq of the last step in a record.
type position [2]int

func positionOf(p tracelog.Point) position { return position{p.Incarnation, p.Seq} }

func (p position) isBefore(q position) bool { return slices.Compare(p[:], q[:]) < 0 }

// randomID returns a positive number that a decoder accepts.
func randomID() int { return 1 + rand.IntN(maxNumber) }

// continues reports whether a node with the stamp s has all that it had with an earlier one, or is excused.
func (s stamp) continues(earlier stamp) bool {
	if earlier.folder == 0 || s.run == earlier.run || s.override > earlier.override {
		return true
	}
	// An earlier release drops the identity from a Storage of the user, so the same record can get a second one.
	sameFolder := s.folder == earlier.folder || s.adopted > earlier.incarnation
	return sameFolder && s.incarnation > earlier.incarnation && !s.resumed.isBefore(earlier.durable)
}

// isEmptied reports whether a node has begun again with nothing, and not with an old copy of its data.
func (s stamp) isEmptied(earlier stamp) bool { return s.folder != earlier.folder && s.adopted == 0 }

// isBlank reports whether the storage has only the state in which the agent begins.
func (s stamp) isBlank() bool {
	return s.durable[1] <= 1 && (s.resumed == position{} || s.durable[0] == 0)
}

// excuse returns the lowest override with which s continues an earlier stamp, and repeats no incarnation.
func (s stamp) excuse(earlier stamp) int {
	return 1 + max(s.incarnation, s.override, earlier.incarnation, earlier.override)
}

func appendStamps(dst []byte, stamps ...stamp) []byte {
	for _, s := range stamps {
		dst = appendNumbers(dst, s.folder, s.adopted, s.override, s.run, s.incarnation, s.resumed[0], s.resumed[1], s.durable[0], s.durable[1])
	}
	return dst
}

func (d *decoder) stamp() stamp {
	return stamp{d.int(), d.int(), d.int(), d.int(), d.int(), position{d.int(), d.int()}, position{d.int(), d.int()}}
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
