// Package layout runs Graphviz's dot in this process, as WebAssembly.
//
// The program comes from github.com/goccy/go-graphviz. That module is not imported, because its
// init function compiles the program in every process that links it. This package does nothing before
// Render, and gives the program no access to files, the clock or the environment. README.md describes the origin of graphviz.wasm.
package layout

import (
	"bytes"
	"compress/gzip"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"
)

// packed is compressed, because it is by far the largest file of the module.
//
//go:embed graphviz.wasm.gz
var packed []byte

// unpack returns the program.
func unpack() ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

// memoryLimit is 1 GiB, in pages of 64 KiB. A drawing of a thousand nodes needs about a tenth.
const memoryLimit = 1 << 14

// engine is the compiled program. It is never closed.
type engine struct {
	runtime  wazero.Runtime
	compiled wazero.CompiledModule
}

var compile = sync.OnceValues(func() (engine, error) {
	config := wazero.NewRuntimeConfig().WithCloseOnContextDone(true).WithMemoryLimitPages(memoryLimit)
	if cache, err := machineCode(); err == nil {
		if e, err := newEngine(config.WithCompilationCache(cache)); err == nil {
			return e, nil
		}
	}
	return newEngine(config) // the cache cannot be used
})

func newEngine(config wazero.RuntimeConfig) (e engine, err error) {
	program, err := unpack()
	if err != nil {
		return e, err
	}
	ctx := context.Background()
	e.runtime = wazero.NewRuntimeWithConfig(ctx, config)
	if e.compiled, err = e.runtime.CompileModule(ctx, program); err != nil {
		return e, err
	}
	if _, err := wasi_snapshot_preview1.Instantiate(ctx, e.runtime); err != nil {
		return e, err
	}
	// The program imports functions for plug-ins with callbacks. There are no such plug-ins, so
	// these functions are never called.
	env := e.runtime.NewHostModuleBuilder("env")
	for _, f := range e.compiled.ImportedFunctions() {
		if module, name, _ := f.Import(); module == "env" {
			never := func(context.Context, api.Module, []uint64) { panic("layout: graphviz called " + name) }
			env.NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(never), f.ParamTypes(), f.ResultTypes()).Export(name)
		}
	}
	_, err = env.Instantiate(ctx)
	return e, err
}

// machineCode returns a cache for the compiled program in the user's cache folder.
func machineCode() (wazero.CompilationCache, error) {
	folder, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	return wazero.NewCompilationCacheWithDir(filepath.Join(folder, "caulk"))
}

// Render lays out a graph in the DOT language, and returns it in a format of Graphviz, such as svg
// or json. The first call compiles the program, which takes 0.7 s and 50 MB, or loads
// it from the cache. Each call has its own
// memory. Render is safe for concurrent use.
//
// If the context ends, Render returns its error.
func Render(ctx context.Context, dot []byte, format string) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	e, err := compile()
	if err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	m, err := e.runtime.InstantiateModule(ctx, e.compiled, wazero.NewModuleConfig().WithName("").WithStderr(&stderr))
	if err != nil {
		return nil, err
	}
	defer m.Close(context.Background())
	r := &run{ctx: ctx, module: m}
	drawn := r.render(dot, format)
	if r.err == nil || ctx.Err() != nil {
		return drawn, ctx.Err()
	}
	lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
	if last := lines[len(lines)-1]; last != "" {
		return nil, fmt.Errorf("graphviz: %w: %s", r.err, last)
	}
	return nil, fmt.Errorf("graphviz: %w", r.err)
}

// run is one call of Render. After the first error, its methods do nothing.
type run struct {
	ctx    context.Context
	module api.Module
	err    error
}

// pointer is an address in the program's memory. Sizes and counts have the same type.
type pointer = uint32

const sizeOfPointer = 4

// render makes the calls described in Graphviz's library manual. It frees no memory, because the
// memory is released with the run.
func (r *run) render(dot []byte, format string) []byte {
	gvc := r.call("gvContextPlugins", r.plugins(), 0)
	graph := r.call("agmemread", r.bytes(dot))
	r.require(graph != 0, "cannot read the graph")
	r.require(r.call("gvLayout", gvc, graph, r.bytes([]byte("dot"))) == 0, "cannot lay out the graph")
	result := r.call("malloc", 2*sizeOfPointer) // for a pointer, followed by a size
	r.require(r.call("gvRenderData", gvc, graph, r.bytes([]byte(format)), result, result+sizeOfPointer) == 0, "cannot write the graph as "+format)
	return r.read(r.word(result), r.word(result+sizeOfPointer))
}

// plugins returns the list of plug-ins in the form that Graphviz expects: pairs of a name and an
// address, terminated by zeros. The program contains its plug-ins as a slice: a length, and a
// pointer to pointers to pairs, two words apart.
func (r *run) plugins() pointer {
	answer := r.call("malloc", sizeOfPointer)
	r.call("wasm_bridge_SymList_default", answer)
	slice := r.word(answer)
	n, pairs := r.word(slice), r.word(slice+sizeOfPointer)
	list := r.call("calloc", n+1, 2*sizeOfPointer)
	for i := range n {
		pair := r.word(pairs + i*2*sizeOfPointer)
		r.write(list+i*2*sizeOfPointer, r.read(pair, 2*sizeOfPointer))
	}
	return list
}

// call calls an exported function, and returns its result, or 0 if there is none.
func (r *run) call(name string, args ...uint32) uint32 {
	if r.err != nil {
		return 0
	}
	wide := make([]uint64, len(args))
	for i, a := range args {
		wide[i] = uint64(a)
	}
	results, err := r.module.ExportedFunction(name).Call(r.ctx, wide...)
	if r.err = err; err != nil || len(results) == 0 {
		return 0
	}
	return uint32(results[0])
}

// bytes copies a string into the program's memory, with a terminating zero.
func (r *run) bytes(s []byte) pointer {
	p := r.call("malloc", uint32(len(s)+1))
	r.write(p, append(s[:len(s):len(s)], 0))
	return p
}

func (r *run) word(p pointer) uint32 {
	if r.err != nil {
		return 0
	}
	w, ok := r.module.Memory().ReadUint32Le(p)
	r.inMemory(ok)
	return w
}

// read returns a copy, because the memory can move, and is released with the run.
func (r *run) read(p pointer, size uint32) []byte {
	if r.err != nil {
		return nil
	}
	b, ok := r.module.Memory().Read(p, size)
	r.inMemory(ok)
	return bytes.Clone(b)
}

func (r *run) write(p pointer, b []byte) {
	if r.err == nil {
		r.inMemory(r.module.Memory().Write(p, b))
	}
}

func (r *run) inMemory(ok bool) { r.require(ok, "an address outside its memory") }

// require records an error unless a condition is true.
func (r *run) require(ok bool, otherwise string) {
	if !ok && r.err == nil {
		r.err = errors.New(otherwise)
	}
}
