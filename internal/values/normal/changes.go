package normal

import (
	"cmp"
	"reflect"
	"unsafe"
)

// Changes is 0 if two values are equal. Otherwise it is a coarse digest of their difference: which
// fields have risen, fallen, or changed in another way. It depends only on the values, and not on
// the memory that they share.
type Changes uint64

// changeOf returns the digest for the part with an index, which differs at two addresses.
func changeOf(index int, p *part, at, old unsafe.Pointer) Changes {
	direction := 1 + cmp.Compare(p.magnitude(at), p.magnitude(old))
	return 1 << ((3*index + direction) % 64)
}

// magnitude returns the number or the length at an address, or 0 for any other value.
func (p *part) magnitude(at unsafe.Pointer) int64 {
	switch p.kind {
	case reflect.Slice:
		return int64((*slice)(at).len)
	case reflect.String, reflect.Map:
		return int64(p.valueAt(at).Len())
	case reflect.Bool, reflect.Int8, reflect.Uint8:
		return int64(*(*int8)(at))
	case reflect.Int16, reflect.Uint16:
		return int64(*(*int16)(at))
	case reflect.Int32, reflect.Uint32:
		return int64(*(*int32)(at))
	case reflect.Int64, reflect.Uint64:
		return *(*int64)(at)
	case reflect.Int, reflect.Uint:
		return int64(*(*int)(at))
	}
	return 0
}
