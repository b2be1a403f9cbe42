package canonical

import (
	"fmt"
	"hash/crc32"
	"reflect"
	"strings"
	"unsafe"
)

// Neutral returns an encoding as it would be if all dynamic types were declared in one package.
// Its length and its hash stay the same if a package gets another import path. It cannot be
// decoded, and it is the same for types that differ only in their packages.
func (c *Codec) Neutral(encoding string) string {
	if !c.plan.hasInterfaces {
		return encoding
	}
	r := replacer{types: c.types, in: encoding, keepsOrder: true, isNeutral: true}
	r.out = make([]byte, 0, len(encoding)+len(neutralPath))
	r.value(c.plan)
	return unsafe.String(unsafe.SliceData(r.out), len(r.out))
}

// neutralPath is the path of that package. The prices of a search's bytes were fitted to types with
// paths of about this length.
const neutralPath = "github.com/caulk-go/caulk/algos/any"

// neutralTag returns the tag of a type for [Codec.Neutral].
func neutralTag(t reflect.Type) string {
	if !strings.Contains(TypeName(t), ".") {
		return baseName(t)
	}
	return neutralPath + "." + baseName(t)
}

// NewShortTypes returns empty Types for encodings that are never stored. A tag has a hash in place of
// the packages of its type, so its length is the same for all import paths.
func NewShortTypes() *Types {
	ts := NewTypes()
	ts.name = func(t reflect.Type) string {
		return fmt.Sprintf("%s %08x", baseName(t), crc32.ChecksumIEEE([]byte(TypeName(t))))
	}
	return ts
}
