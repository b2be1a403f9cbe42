package testbinary

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/caulk-go/caulk/internal/sys/goflags"
)

// workspace is a temporary go.work with the user's modules. In a workspace, the go command finds what caulk
// requires without a line in the user's go.mod, and records its checksums next to the go.work.
type workspace struct {
	name     string
	lines    []string           // all but the replacements
	replaced []*modfile.Replace // by the user's go.work
	folders  map[string]string  // that replace modules, by the paths of these
}

// openWorkspace sets the workspace, unless the user's vendor folder has the command line.
func (b *builder) openWorkspace() error {
	file, read := b.env.GOWORK, (*workspace).readWork
	if file == "" || file == "off" {
		file, read = b.env.GOMOD, (*workspace).readModule
	}
	if file == "" || file == os.DevNull {
		return errors.New("there is no go.mod here: run caulk in the module of the test")
	}
	vendor := filepath.Join(filepath.Dir(file), "vendor")
	list, _ := os.ReadFile(filepath.Join(vendor, "modules.txt")) // most modules have none
	vendored := string(list)
	if strings.Contains(b.env.GOFLAGS, "-mod=mod") || strings.Contains(b.env.GOFLAGS, "-mod=readonly") ||
		strings.HasPrefix(vendored, "## workspace") != (file == b.env.GOWORK) {
		vendored = "" // the go command ignores it
	}
	if slices.Contains(strings.Fields(vendored), cliPackage) {
		return nil
	}
	b.workspace = &workspace{name: filepath.Join(b.temp, "go.work"), folders: map[string]string{}}
	if err := errors.Join(read(b.workspace, file), b.useVendored(vendor, vendored), b.overlayModFile()); err != nil {
		return err
	}
	return b.addCommandLine()
}

// overlayModFile puts the file of the user's -modfile in the place of go.mod, because a workspace
// does not allow that flag.
func (b *builder) overlayModFile() error {
	names := goflags.Values(b.env.GOFLAGS, "modfile")
	if len(names) == 0 || names[len(names)-1] == "" {
		return nil
	}
	name := names[len(names)-1]
	b.overlay[b.env.GOMOD] = name
	return b.workspace.addSums(strings.TrimSuffix(name, ".mod") + ".sum")
}

// useVendored replaces modules by their vendored copies, which can be patched, or private.
func (b *builder) useVendored(vendor, list string) error {
	module := ""
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		switch {
		case len(words) < 2:
		case words[0] == "#":
			module = words[1]
		case words[0] == "##" && module != "" && module != caulkModule:
			dir := filepath.Join(vendor, module)
			b.workspace.folders[module] = dir
			_, version, _ := strings.Cut(strings.TrimSpace(line), " go ")
			text := fmt.Sprintf("module %q\ngo %s\n", module, cmp.Or(version, "1.16"))
			if err := b.addFile(filepath.Join(dir, "go.mod"), text); err != nil {
				return err
			}
		}
	}
	return nil
}

// addCommandLine adds the checksums of what caulk requires. Vendored copies of that can lack packages, so they
// are not used.
func (b *builder) addCommandLine() error {
	p, err := b.find(cliPackage)
	if err != nil {
		return err
	}
	caulk, err := parseModule(p.Module.GoMod)
	if err != nil {
		return err
	}
	for _, r := range caulk.Require {
		delete(b.workspace.folders, r.Mod.Path)
	}
	return b.workspace.addSums(filepath.Join(p.Module.Dir, "go.sum"))
}

func parseModule(name string) (*modfile.File, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return modfile.Parse(name, data, nil)
}

func (w *workspace) readModule(name string) error {
	f, err := parseModule(name)
	if err != nil {
		return err
	}
	w.add(f.Go, f.Toolchain, f.Godebug, filepath.Dir(name))
	return nil
}

func (w *workspace) readWork(name string) error {
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	f, err := modfile.ParseWork(name, data, nil)
	if err != nil {
		return err
	}
	absolute := func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(filepath.Dir(name), path)
	}
	var modules []string
	for _, use := range f.Use {
		modules = append(modules, absolute(use.Path))
	}
	w.add(f.Go, f.Toolchain, f.Godebug, modules...)
	for _, r := range f.Replace {
		if r.New.Version == "" {
			r.New.Path = absolute(r.New.Path)
		}
	}
	w.replaced = f.Replace
	return w.addSums(name + ".sum")
}

func (w *workspace) add(version *modfile.Go, toolchain *modfile.Toolchain, settings []*modfile.Godebug, modules ...string) {
	if version != nil {
		w.lines = append(w.lines, "go "+version.Version)
	}
	if toolchain != nil {
		w.lines = append(w.lines, "toolchain "+toolchain.Name)
	}
	for _, s := range settings {
		w.lines = append(w.lines, "godebug "+s.Key+"="+s.Value)
	}
	for _, dir := range modules {
		w.lines = append(w.lines, fmt.Sprintf("use %q", dir))
	}
}

// addSums adds the checksums in a file, if it exists. The go command would ask the network for them.
func (w *workspace) addSums(name string) error {
	known, _ := os.ReadFile(w.name + ".sum")
	more, _ := os.ReadFile(name)
	return os.WriteFile(w.name+".sum", slices.Concat(known, []byte("\n"), more), 0o600)
}

func (w *workspace) write() error {
	lines := slices.Clone(w.lines)
	for _, r := range w.replaced {
		if w.folders[r.Old.Path] == "" {
			lines = append(lines, fmt.Sprintf("replace %q %s => %q %s", r.Old.Path, r.Old.Version, r.New.Path, r.New.Version))
		}
	}
	for _, module := range slices.Sorted(maps.Keys(w.folders)) {
		lines = append(lines, fmt.Sprintf("replace %q => %q", module, w.folders[module]))
	}
	return os.WriteFile(w.name, []byte(strings.Join(lines, "\n")+"\n"), 0o600)
}
