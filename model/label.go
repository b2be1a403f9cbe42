package model

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/version"
)

// MessageLabel returns the kind and the detail of a message body, such as "Prepare n=1".
func MessageLabel(body any) string {
	kind, detail := describe(body)
	if detail == "" {
		return kind
	}
	return kind + " " + detail
}

// MessageKind returns the kind of a message body: the result of its method Kind, the type of a
// generated protobuf message, or the name of its Go type.
func MessageKind(body any) string {
	kind, _ := describeByType(version.Own(body))
	return kind
}

func describe(body any) (kind, detail string) {
	body = version.Own(body)
	kind, detail = describeByType(body)
	if d, ok := body.(Detailer); ok {
		detail = d.Detail()
	}
	return kind, detail
}

// describeByType is describe without the method Detail, which can be slow.
func describeByType(body any) (kind, detail string) {
	if k, ok := body.(Kinder); ok {
		kind = k.Kind()
	} else if m, ok := body.(protoMessage); ok {
		kind, detail = describeProto(m)
	} else if t := reflect.TypeOf(body); t != nil {
		for t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if kind = t.Name(); kind == "" {
			kind = t.String()
		}
	} else {
		kind = "nil"
	}
	return kind, detail
}

// protoMessage is implemented by all generated protobuf messages, of every generator.
type protoMessage interface{ ProtoMessage() }

// describeProto describes a protobuf message. Its kind is the value of its field "type", if
// that is an enum, and otherwise the name of the message. Its detail lists the other fields that
// are set, except the sender and the receiver: "term=2 index=1 entries=3".
func describeProto(m protoMessage) (kind, detail string) {
	v := reflect.ValueOf(m)
	for v.Kind() == reflect.Pointer && !v.IsNil() {
		v = v.Elem()
	}
	kind = strings.TrimLeft(v.Type().String(), "*")
	kind = kind[strings.LastIndexByte(kind, '.')+1:]
	if v.Kind() != reflect.Struct {
		return kind, ""
	}
	var fields []string
	for i := range v.NumField() {
		name, enum := protoField(v.Type().Field(i))
		value := v.Field(i)
		switch name {
		case "", "from", "to":
			continue
		case "type":
			if enum {
				kind = enumName(value)
				continue
			}
		}
		if text := protoText(name, value); text != "" {
			fields = append(fields, text)
		}
	}
	return kind, strings.Join(fields, " ")
}

// protoField reads the tag of a field: protobuf:"varint,1,opt,name=type,enum=…". The
// name is empty if the field is not part of the message.
func protoField(f reflect.StructField) (name string, enum bool) {
	for part := range strings.SplitSeq(f.Tag.Get("protobuf"), ",") {
		if n, ok := strings.CutPrefix(part, "name="); ok {
			name = n
		}
		enum = enum || strings.HasPrefix(part, "enum=")
	}
	return name, enum
}

// enumName returns the name of an enum value. If the field is not set, it has the first value.
func enumName(v reflect.Value) string {
	if v.Kind() == reflect.Pointer && v.IsNil() {
		v = reflect.Zero(v.Type().Elem())
	} else if v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	return fmt.Sprint(v.Interface())
}

// maxText is the maximum number of bytes that are shown as text.
const maxText = 24

// protoText returns "index=3" for a value, "entries=2" for a list of two, "reject" for a flag
// or another message, and "" for a field that is not set.
func protoText(name string, v reflect.Value) string {
	if v.Kind() == reflect.Pointer && !v.IsNil() && v.Elem().Kind() != reflect.Struct {
		v = v.Elem()
	}
	if v.IsZero() {
		return ""
	}
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		if v.Len() == 0 {
			return ""
		}
		if b, ok := v.Interface().([]byte); ok && len(b) <= maxText {
			return fmt.Sprintf("%s=%q", name, b)
		}
		return fmt.Sprintf("%s=%d", name, v.Len())
	case reflect.Bool, reflect.Pointer, reflect.Struct, reflect.Interface:
		return name
	}
	return fmt.Sprintf("%s=%v", name, v.Interface())
}
