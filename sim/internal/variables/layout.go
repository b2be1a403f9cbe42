package variables

import (
	"cmp"
	"debug/elf"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Find returns the private variables of the running test. shared are import paths, each with those below it.
func Find(shared []string) (*Set, error) {
	f, err := elf.Open("/proc/self/exe")
	if err != nil {
		return nil, fmt.Errorf("it cannot read the test binary: %w", err)
	}
	defer f.Close()
	symbols, err := f.Symbols()
	switch {
	case err != nil:
		return nil, errors.New("the test binary has no symbol table: build it with caulk check, and do not strip it")
	case f.Type != elf.ET_EXEC:
		return nil, errors.New("the test binary is position-independent: add -buildmode=exe")
	}
	slices.SortStableFunc(symbols, func(a, b elf.Symbol) int { return cmp.Compare(a.Value, b.Value) })
	functions := slices.DeleteFunc(slices.Clone(symbols), func(s elf.Symbol) bool { return elf.ST_TYPE(s.Info) != elf.STT_FUNC || s.Size == 0 })
	o, err := newOwners(shared, functions)
	if err != nil {
		return nil, err
	}
	segments, err := readSegments(f, symbols)
	if err != nil {
		return nil, fmt.Errorf("it cannot read the test binary: %w", err)
	}
	objects := split(segments, symbols, o.ofVariable, bubble.IsPointer)
	s := &Set{
		private: newBank(ownedBy(eachProcess, objects, bubble.IsPointer), bubble.IsPointer),
		ofTests: newBank(ownedBy(theTests, objects, bubble.IsPointer), bubble.IsPointer),
	}
	flag.Visit(func(f *flag.Flag) { s.flags = append(s.flags, setting{f.Name, f.Value.String()}) })
	s.addCode(functions, o)
	s.Unused, s.IsPrivatePackage = slices.Clone(o.unused), o.isPrivate
	return s, nil
}

// object is a variable, or static data without a name, such as the T of "var x = &T{}".
type object struct {
	address uintptr
	value   []byte // before any initialization
	owner   owner
}

func (o *object) end() uintptr { return o.address + uintptr(len(o.value)) }

// targets returns the values of the pointers in an object.
func (o *object) targets(isPointer func(uintptr) bool) (list []uintptr) {
	for at := o.address + -o.address%wordSize; at+wordSize <= o.end(); at += wordSize {
		if isPointer(at) {
			list = append(list, uintptr(binary.NativeEndian.Uint64(o.value[at-o.address:])))
		}
	}
	return list
}

// readSegments returns the four parts of Go's writable data, by address. Data of C is outside of them.
func readSegments(f *elf.File, symbols []elf.Symbol) (segments []*object, err error) {
	marks := map[string]elf.Symbol{}
	for _, s := range symbols {
		if name, ok := strings.CutPrefix(s.Name, "runtime."); ok {
			marks[name] = s
		}
	}
	for _, names := range [][2]string{{"noptrdata", "enoptrdata"}, {"data", "edata"}, {"bss", "ebss"}, {"noptrbss", "covctrs"}} { // coverage is counted for all
		first, last := marks[names[0]], marks[names[1]]
		if first.Value == 0 || last.Value < first.Value || int(first.Section) >= len(f.Sections) {
			return nil, fmt.Errorf("it has no segment %s", names[0])
		}
		segment := &object{address: uintptr(first.Value), value: make([]byte, last.Value-first.Value)}
		if section := f.Sections[first.Section]; section.Type != elf.SHT_NOBITS {
			if _, err := section.ReadAt(segment.value, int64(first.Value-section.Addr)); err != nil {
				return nil, err
			}
		}
		segments = append(segments, segment)
	}
	slices.SortFunc(segments, func(a, b *object) int { return cmp.Compare(a.address, b.address) })
	return segments, nil
}

// split divides segments into objects, by address.
//
// Go's linker lists no symbol for data without a name. But the compiler makes such data only as the target of a pointer in other
// static data, so each such object begins at a target that is in no symbol. It ends where the next object begins.
func split(segments []*object, symbols []elf.Symbol, ownerOf func(symbol string) owner, isPointer func(uintptr) bool) (objects []*object) {
	starts := map[uintptr]owner{}
	var named []*object
	for _, s := range symbols {
		at := uintptr(s.Value)
		if segment := objectAt(segments, at); segment != nil && s.Size > 0 {
			starts[at] = ownerOf(s.Name)
			named = append(named, &object{address: at, value: segment.value[at-segment.address:][:s.Size]})
		}
	}
	for _, segment := range segments {
		for _, target := range segment.targets(isPointer) {
			if objectAt(segments, target) != nil && objectAt(named, target) == nil {
				starts[target] = itsVariable
			}
		}
	}
	sorted := slices.Sorted(maps.Keys(starts))
	for i, at := range sorted {
		segment := objectAt(segments, at)
		end := segment.end()
		if i+1 < len(sorted) {
			end = min(end, sorted[i+1])
		}
		objects = append(objects, &object{at, segment.value[at-segment.address : end-segment.address], starts[at]})
	}
	return objects
}

// objectAt returns the one of some sorted objects that contains an address, or nil.
func objectAt(objects []*object, address uintptr) *object {
	i, _ := slices.BinarySearchFunc(objects, address, func(o *object, address uintptr) int { return cmp.Compare(o.end()-1, address) })
	if i == len(objects) || objects[i].address > address {
		return nil
	}
	return objects[i]
}

// ownedBy gives an owner all data without a name that its variables lead to, unless that has an owner, and returns its objects.
func ownedBy(who owner, objects []*object, isPointer func(uintptr) bool) []*object {
	isOthers := func(o *object) bool { return o.owner != who }
	queue := slices.DeleteFunc(slices.Clone(objects), isOthers)
	for i := 0; i < len(queue); i++ {
		for _, address := range queue[i].targets(isPointer) {
			if target := objectAt(objects, address); target != nil && target.owner == itsVariable {
				target.owner = who
				queue = append(queue, target)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(objects), isOthers)
}

// addCode finds the functions of private packages, and among them the initializers.
func (s *Set) addCode(functions []elf.Symbol, o *owners) {
	private := map[uintptr]initializer{}
	wasPrivate := false
	for _, f := range functions {
		at, pkg := uintptr(f.Value), bubble.PackageOf(f.Name)
		isMixed := pkg == o.tested && nameIn(f.Name) == "init"
		isPrivate := o.isPrivate(pkg) && (pkg != o.tested || isMixed || !isTestFile(fileOf(at)))
		if isPrivate && !wasPrivate {
			s.Code = append(s.Code, [2]uintptr{at, at})
		}
		if isPrivate {
			s.Code[len(s.Code)-1][1] = at + uintptr(f.Size)
			private[at] = initializer{at, isMixed}
		}
		wasPrivate = isPrivate
	}
	for _, code := range slices.Concat(bubble.InitTasks()...) {
		if f, ok := private[code]; ok {
			s.inits = append(s.inits, f)
		}
	}
}

// fileOf returns the file of the function at an address, also if that begins with inlined code.
func fileOf(entry uintptr) string {
	frames := runtime.CallersFrames([]uintptr{entry + 1, 0}) // the last address would get only its innermost frame
	for {
		f, more := frames.Next()
		if f.Func != nil || !more {
			return f.File
		}
	}
}
