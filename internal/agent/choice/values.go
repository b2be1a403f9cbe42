package choice

import "github.com/caulk-go/caulk/internal/agent/engine"

// Package call checks the arguments and encodes the results of a step when all its alternatives are done. That is too late for
// a handler that writes its choice into shared memory: all results would show the last alternative, and if that is also the old
// value, nothing would look modified. So both happen after each alternative, too.

// Protect returns a function that panics if one of the plain arguments of a handler has changed since.
func (p *Pool) Protect(arguments ...any) (check func()) {
	encoding, err := p.codec.Append(nil, arguments)
	return func() {
		if err == nil && !p.codec.IsEncoding(string(encoding), arguments) {
			panic(engine.Misuse("it is not pure: it modifies the state or the message passed to it; work on copies (slices.Clone, maps.Clone)"))
		}
	}
}

// Copy returns a value that shares no memory with a result. If that is not plain, it is returned, and package call reports it.
func (p *Pool) Copy(result any) any {
	copied, err := p.codec.Copy(result)
	if err != nil {
		return result
	}
	return copied
}
