package source

import (
	"path"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/show/steps"
)

// Adapters are the types with which a test wraps its fakes, by their full names.
type Adapters []string

// Add returns the adapters with the type of a value.
func (a Adapters) Add(fake any) Adapters {
	t := reflect.TypeOf(fake)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	return append(a, t.PkgPath()+"."+name)
}

// plainName makes the name of a method start with that of its type.
var plainName = strings.NewReplacer("(*", "", ")", "", "[...]", "", "%2e", ".")

// Site returns the user's code in the stack of a call, from the line of the service that makes the call
// outwards.
func (a Adapters) Site(stack []uintptr) []steps.Frame {
	var all []runtime.Frame
	frames := runtime.CallersFrames(stack)
	for more := len(stack) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		all = append(all, f)
	}
	return a.site(self(), all)
}

// distance is how far a frame is from being the service's own code. The first frame with the least is the site.
type distance int

const (
	inService distance = iota
	inTest             // which can contain the service, too
	inGenerated
	inAdapter
)

func (a Adapters) site(p program, stack []runtime.Frame) (user []steps.Frame) {
	first, least := 0, inAdapter
	for i, f := range stack {
		if !p.isUserCode(f.Function, f.File) {
			continue
		}
		if d := a.distance(stack[max(i-1, 0)], f); d < least {
			first, least = len(user), d
		}
		user = append(user, p.frame(f.Function, f.File, f.Line))
	}
	return user[first:]
}

var (
	// primitives are the functions that only the methods of a fake call.
	primitives = []string{servicePackage + ".Call", servicePackage + ".CallExact", servicePackage + ".Do"}

	// generated are the endings of the files of sqlc, protoc, Connect and oapi-codegen, which are clients.
	generated = []string{".sql.go", ".pb.go", ".connect.go", ".gen.go", "_gen.go"}
)

func (a Adapters) distance(callee, f runtime.Frame) distance {
	name := plainName.Replace(f.Function)
	switch {
	case slices.Contains(primitives, plainName.Replace(callee.Function)):
		return inAdapter
	case slices.ContainsFunc(a, func(adapter string) bool { return strings.HasPrefix(name, adapter+".") }):
		return inAdapter
	case slices.ContainsFunc(generated, func(ending string) bool { return strings.HasSuffix(f.File, ending) }):
		return inGenerated
	case isTest(f.File):
		return inTest
	}
	return inService
}

// Frame returns a line of any code as stories show it.
func Frame(function, file string, line int) steps.Frame { return self().frame(function, file, line) }

func (p program) frame(function, file string, line int) steps.Frame {
	return steps.Frame{Function: shortName(plainName.Replace(function)), File: p.locate(file), Line: line}
}

// majorVersion matches a package that is named after a major version. "v1" is none: it is the real name of many packages of APIs.
var majorVersion = regexp.MustCompile(`^v(?:[2-9]|[1-9]\d+)((?:_test)?\..*)`)

// shortName removes the folders from a full name: "a.org/db/v2.Open" becomes "db.Open".
func shortName(name string) string {
	folder, short := path.Split(name)
	parts := majorVersion.FindStringSubmatch(short)
	if parts == nil || folder == "" {
		return short
	}
	return path.Base(folder) + parts[1]
}
