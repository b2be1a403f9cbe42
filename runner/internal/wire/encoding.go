package wire

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"

	"github.com/caulk-go/caulk/runner/internal/continuity"
)

// MaxNumber is the greatest number in a packet or a record.
const MaxNumber = 1 << 62

// AppendNumbers appends non-negative numbers.
func AppendNumbers(dst []byte, numbers ...int) []byte {
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, uint64(n))
	}
	return dst
}

// Decoder reads from the start of Rest. After invalid data, it sets HasFailed and returns zeros.
type Decoder struct {
	Rest      []byte
	HasFailed bool
}

// Int reads a number.
func (d *Decoder) Int() int {
	v, size := binary.Uvarint(d.Rest)
	if size <= 0 || v > MaxNumber {
		d.Rest, d.HasFailed = nil, true
		return 0
	}
	d.Rest = d.Rest[size:]
	return int(v)
}

// Bytes reads a length, and that many bytes, which it does not copy.
func (d *Decoder) Bytes() []byte {
	size := d.Int()
	if size > len(d.Rest) {
		d.Rest, d.HasFailed = nil, true
		return nil
	}
	b := d.Rest[:size]
	d.Rest = d.Rest[size:]
	return b
}

// numbersOf lists the fields of a stamp in the order of its encoding, without Wipes.
func numbersOf(s *continuity.Stamp) []*int {
	return []*int{&s.Folder, &s.Adopted, &s.Override, &s.Run, &s.Incarnation, &s.Resumed.Incarnation, &s.Resumed.Seq, &s.Durable.Incarnation, &s.Durable.Seq}
}

// AppendStamps puts the counts of wipes last. The rosters that v0.1.4 has stored end before them.
func AppendStamps(dst []byte, stamps ...continuity.Stamp) []byte {
	for _, s := range stamps {
		for _, number := range numbersOf(&s) {
			dst = AppendNumbers(dst, *number)
		}
	}
	for _, s := range stamps {
		dst = AppendNumbers(dst, s.Wipes)
	}
	return dst
}

// Stamps is the inverse of AppendStamps.
func (d *Decoder) Stamps(count int) []continuity.Stamp {
	stamps := make([]continuity.Stamp, count)
	for i := range stamps {
		for _, number := range numbersOf(&stamps[i]) {
			*number = d.Int()
		}
	}
	for i := 0; i < count && len(d.Rest) > 0; i++ {
		stamps[i].Wipes = d.Int()
	}
	return stamps
}

// LengthAndJSON returns the JSON of a value, after its length.
func LengthAndJSON(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // impossible: only strings and numbers
	}
	return append(binary.AppendUvarint(nil, uint64(len(text))), text...)
}

func fieldStart(name string) []byte { return []byte(`,"` + name + `":"`) }

// WithField adds a field of bytes to a result of LengthAndJSON. It is much cheaper than encoding
// the object again.
func WithField(object []byte, name string, value []byte) []byte {
	text := (&Decoder{Rest: object}).Bytes()
	text = slices.Concat(text[:len(text)-1], fieldStart(name), base64.StdEncoding.AppendEncode(nil, value), []byte(`"}`))
	return append(binary.AppendUvarint(nil, uint64(len(text))), text...)
}

// cutField removes from a JSON object the field that WithField has added. If there is none, the
// value is nil.
func cutField(text []byte, name string) (object, value []byte) {
	start := fieldStart(name)
	at := bytes.LastIndex(text, start) // it is the last field, and a schema before it is long
	if at < 0 {
		return text, nil
	}
	before, encoded := text[:at], text[at+len(start):]
	value, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSuffix(encoded, []byte(`"}`)))
	if err != nil {
		return text, nil
	}
	return append(slices.Clip(before), '}'), value
}

// WithChecksum returns the checksum of the parts, followed by them.
func WithChecksum(parts ...[]byte) []byte {
	text := bytes.Join(append([][]byte{make([]byte, sha256.Size)}, parts...), nil)
	sum := sha256.Sum256(text[sha256.Size:])
	copy(text, sum[:])
	return text
}

// CutChecksum is the inverse of WithChecksum.
func CutChecksum(text []byte) ([]byte, error) {
	rest := text[min(len(text), sha256.Size):]
	sum := sha256.Sum256(rest)
	if !bytes.HasPrefix(text, sum[:]) {
		return nil, errors.New("its checksum is wrong")
	}
	return rest, nil
}
