package snapshot

import (
	"reflect"
	"sync"
	"time"
)

// kind says what the values of a type contain, without following their references.
type kind uint8

const (
	isFlat       kind = 1 << iota // only booleans and numbers
	isLock                        // a type of package sync without content, whose copy is its zero value
	isConcurrent                  // a sync.Map, or a type of package atomic
	isAttached                    // a part of it is a channel or a raw pointer
)

func (s *Snapshot) kindOf(t reflect.Type) kind {
	k, isKnown := s.kinds[t]
	if !isKnown {
		k = s.classify(t)
		s.kinds[t] = k
	}
	return k
}

func (s *Snapshot) classify(t reflect.Type) kind {
	switch t.Kind() {
	case reflect.Chan, reflect.Uintptr, reflect.UnsafePointer:
		return isAttached
	case reflect.Pointer, reflect.Map, reflect.Slice, reflect.Interface, reflect.Func, reflect.String:
		return 0
	case reflect.Array:
		return s.kindOf(t.Elem()) & (isFlat | isAttached)
	case reflect.Struct:
		return s.classifyStruct(t)
	}
	return isFlat
}

func (s *Snapshot) classifyStruct(t reflect.Type) kind {
	_, canLoad := reflect.PointerTo(t).MethodByName("Load")
	switch {
	case t == reflect.TypeFor[sync.Map](), t.PkgPath() == "sync/atomic" && canLoad:
		return isConcurrent
	case t.PkgPath() == "sync" && t != reflect.TypeFor[sync.Once]():
		return isLock
	}
	k := isFlat
	for f := range t.Fields() {
		ofField := s.kindOf(f.Type)
		k |= ofField & isAttached
		if ofField&isFlat == 0 {
			k &^= isFlat
		}
	}
	return k
}

// isConstant reports whether the pointers of a type are compared by their addresses, or are opaque.
func (s *Snapshot) isConstant(pointer reflect.Type) bool {
	return pointer == s.opaque || pointer == reflect.TypeFor[*time.Location]() || pointer.Implements(reflect.TypeFor[error]())
}

// isForeign reports whether a goroutine or the system can depend on the values of a type.
func (s *Snapshot) isForeign(t reflect.Type) bool {
	return s.kindOf(t)&isAttached != 0 && !s.packages[t.PkgPath()]
}

// locker is a *sync.Mutex or a *sync.RWMutex.
type locker interface {
	TryLock() bool
	Unlock()
}

// locksIn returns the locks among the fields of an addressable struct. A goroutine that is no search,
// such as one of a logger, can be using the other fields.
func (s *Snapshot) locksIn(v reflect.Value) (locks []locker) {
	for i := range v.NumField() {
		if l, isLocker := fieldOf(v, i).Addr().Interface().(locker); isLocker && s.kindOf(v.Field(i).Type())&isLock != 0 {
			locks = append(locks, l)
		}
	}
	return locks
}
