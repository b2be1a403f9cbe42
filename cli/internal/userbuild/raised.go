package userbuild

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

// Module is a module whose version only caulk has raised.
type Module struct {
	Path     string
	From, To string // its versions without caulk, and with it
}

// Raised returns the modules in the tests of some packages whose versions only caulk has raised, sorted by path. It leaves out
// the modules that are replaced, or that only caulk imports. chdir has the words of -C. Raised changes no file of the user.
func Raised(ctx context.Context, chdir []string, a Args) ([]Module, error) {
	const patience = 30 * time.Second // the graph can need go.mod files that no build has downloaded
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	g := &goCommand{ctx: ctx, chdir: chdir, args: a}
	mains, err := g.mainModules()
	if err != nil || len(mains) == 0 {
		return nil, err
	}
	text, err := g.run("mod graph")
	if err != nil {
		return nil, err
	}
	raised := parseGraph(string(text)).raised(mains)
	if len(raised) == 0 {
		return nil, nil
	}
	used, err := g.usedModules()
	return slices.DeleteFunc(raised, func(m Module) bool { return !used[module.Version{Path: m.Path, Version: m.To}] }), err
}

// goCommand runs the go command in the user's module.
type goCommand struct {
	ctx   context.Context
	chdir []string
	args  Args
	env   []string
}

// listedModule and listedPackage are parts of the output of go list.
type (
	listedModule struct {
		Path, Version, Dir, GoMod string
		Replace                   *struct{}
	}
	listedPackage struct {
		ImportPath string
		Imports    []string
		DepOnly    bool
		Module     listedModule
	}
)

func (g *goCommand) mainModules() (files []*modfile.File, err error) {
	modules, err := list[listedModule](g, "-m", "-json")
	if err != nil {
		return nil, err
	}
	for _, m := range modules {
		if m.GoMod == "" {
			continue
		}
		if _, err := os.Stat(filepath.Join(m.Dir, "vendor")); err == nil {
			g.env = []string{"GOPROXY=off", "GONOPROXY=none"} // its user expects no download
		}
		name := m.GoMod
		if !filepath.IsAbs(name) { // it is the value of -modfile
			name = filepath.Join(g.folder(), name)
		}
		content, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		f, err := modfile.Parse(name, content, nil)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}

// folder returns the value of -C, or "".
func (g *goCommand) folder() string {
	_, folder, _ := strings.Cut(strings.Join(g.chdir, "="), "=")
	return folder
}

// usedModules returns the modules that the tests import other than through caulk, and that are not replaced.
func (g *goCommand) usedModules() (map[module.Version]bool, error) {
	flags := append(g.args.named("tags", "mod"), "-e", "-deps", "-test", "-json=ImportPath,Imports,DepOnly,Module")
	packages, err := list[listedPackage](g, append(flags, g.args.Packages...)...)
	unvisited := map[string]listedPackage{}
	var queue []string
	for _, p := range packages {
		unvisited[p.ImportPath] = p
		if !p.DepOnly {
			queue = append(queue, p.ImportPath)
		}
	}
	used := map[module.Version]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		p, ok := unvisited[queue[0]]
		delete(unvisited, queue[0])
		if ok && !isCaulk(p.Module.Path) {
			used[module.Version{Path: p.Module.Path, Version: p.Module.Version}] = p.Module.Replace == nil
			queue = append(queue, p.Imports...)
		}
	}
	return used, err
}

func list[T any](g *goCommand, args ...string) (values []T, err error) {
	output, err := g.run("list", args...)
	if err != nil {
		return nil, err
	}
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var v T
		if err := decoder.Decode(&v); err != nil {
			return nil, err
		}
		values = append(values, v)
	}
	return values, nil
}

func (g *goCommand) run(verb string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(g.ctx, "go", slices.Concat(strings.Fields(verb), g.chdir, g.args.named("modfile"), args)...)
	cmd.Env = append(cmd.Environ(), g.env...)
	cmd.WaitDelay = time.Second
	output, err := cmd.Output()
	if g.ctx.Err() != nil {
		return nil, errors.New("go " + verb + " takes too long")
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, errors.New("go " + verb + " fails: " + strings.Join(strings.Fields(string(exit.Stderr)), " "))
	}
	return output, err
}
