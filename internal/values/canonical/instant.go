package canonical

import (
	"encoding/binary"
	"reflect"
	"time"
)

// A time.Time is encoded as an instant: seconds since 1970 and nanoseconds. Its location and its
// monotonic clock reading are ignored. After decoding, it is in UTC.

var instantType = reflect.TypeFor[time.Time]()

func (e *encoder) instant(v reflect.Value) {
	t := *v.Addr().Interface().(*time.Time)
	e.out = binary.AppendVarint(e.out, t.Unix())
	e.out = binary.AppendUvarint(e.out, uint64(t.Nanosecond()))
}

func (d *decoder) instant(v reflect.Value) {
	seconds, nanoseconds := d.varint(), d.uvarint()
	t := time.Unix(seconds, int64(nanoseconds%1e9)).UTC()
	if nanoseconds >= 1e9 || t.Unix() != seconds {
		d.fail("invalid time")
	}
	*v.Addr().Interface().(*time.Time) = t
}

// instant writes a time. It can come from an unexported field, which reflect can only read in
// parts.
func (f *formatter) instant(v reflect.Value) {
	var t time.Time
	for i := range 2 { // without the location
		part := unrestricted(reflect.ValueOf(&t).Elem().Field(i))
		if part.CanUint() {
			part.SetUint(v.Field(i).Uint())
		} else {
			part.SetInt(v.Field(i).Int())
		}
	}
	f.out = t.AppendFormat(f.out, time.RFC3339Nano)
}
