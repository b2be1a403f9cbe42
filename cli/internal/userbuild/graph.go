package userbuild

import (
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

const caulkModule = "github.com/caulk-go/caulk"

// isCaulk reports whether a module is caulk, or one of its fakes of databases.
func isCaulk(path string) bool {
	return path == caulkModule || strings.HasPrefix(path, caulkModule+"/service/")
}

// graph has the requirements of each module. A main module has no version.
type graph map[module.Version][]module.Version

// parseGraph reads the output of go mod graph.
func parseGraph(text string) graph {
	parse := func(word string) module.Version {
		path, version, _ := strings.Cut(word, "@")
		return module.Version{Path: path, Version: version}
	}
	g := graph{}
	for line := range strings.Lines(text) {
		from, to, _ := strings.Cut(strings.TrimSpace(line), " ")
		if required := parse(to); semver.IsValid(required.Version) { // not the version of Go
			g[parse(from)] = append(g[parse(from)], required)
		}
	}
	return g
}

// reach returns some modules, and all that they require. It enters caulk only if asked to.
func (g graph) reach(roots []module.Version, entersCaulk bool) (all []module.Version) {
	seen := map[module.Version]bool{}
	for queue := slices.Clone(roots); len(queue) > 0; queue = queue[1:] {
		m := queue[0]
		isExcluded := isCaulk(m.Path) && !entersCaulk
		if !seen[m] && !isExcluded {
			seen[m] = true
			all = append(all, m)
			queue = append(queue, g[m]...)
		}
	}
	return all
}

// highest returns the highest version of each module.
func highest(modules []module.Version) map[string]string {
	versions := map[string]string{}
	for _, m := range modules {
		if semver.Compare(m.Version, versions[m.Path]) > 0 {
			versions[m.Path] = m.Version
		}
	}
	return versions
}

// raised returns the modules that would have a lower version without caulk, sorted by path. It gets the main modules.
func (g graph) raised(mains []*modfile.File) (list []Module) {
	var roots []module.Version
	for _, f := range mains {
		roots = append(roots, module.Version{Path: f.Module.Mod.Path})
	}
	caulks := slices.DeleteFunc(g.reach(roots, true), func(m module.Version) bool { return !isCaulk(m.Path) })
	ofCaulk := g.reach(caulks, true)
	var chosen []module.Version
	for _, f := range mains {
		if !isCaulk(f.Module.Mod.Path) {
			chosen = append(chosen, g.chosen(f, ofCaulk)...)
		}
	}
	with := highest(ofCaulk)
	without := highest(g.reach(chosen, false))
	module.Sort(ofCaulk)
	for _, m := range ofCaulk {
		own := without[m.Path]
		if m.Version == with[m.Path] && own != "" && semver.Compare(own, m.Version) < 0 {
			list = append(list, Module{m.Path, own, m.Version})
		}
	}
	return list
}

// chosen returns the requirements of a main module that are the user's choice. The go command has already written the raised
// versions into the file. So a version that caulk requires is no choice if it is indirect, or if the user has chosen one
// elsewhere: in a module in a folder, such as the application beside a module of tests.
func (g graph) chosen(f *modfile.File, ofCaulk []module.Version) (list []module.Version) {
	var ofFolders []module.Version
	for _, r := range f.Require {
		isFolder := slices.ContainsFunc(f.Replace, func(p *modfile.Replace) bool { return p.Old.Path == r.Mod.Path && p.New.Version == "" })
		if isFolder && !isCaulk(r.Mod.Path) {
			ofFolders = append(ofFolders, g[r.Mod]...)
		}
	}
	elsewhere := highest(ofFolders)
	for _, r := range f.Require {
		isDerived := r.Indirect || elsewhere[r.Mod.Path] != ""
		if !isDerived || !slices.Contains(ofCaulk, r.Mod) {
			list = append(list, r.Mod)
		}
	}
	return list
}
