package gate

import (
	"archive/zip"
	"bytes"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/caulk-go/caulk"

// modules returns the folders of the modules that users import.
func (s subject) modules() []string {
	var dirs []string
	check(s.t, fs.WalkDir(os.DirFS(s.source), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "bench", "examples", "internal", "testdata", "tools"}, d.Name()):
			return fs.SkipDir
		case d.Name() == "go.mod":
			dirs = append(dirs, path.Dir(name))
		}
		return nil
	}))
	return dirs
}

// apiFile returns the name of the file with the API of a module: caulk-service-sqldb.zip.
func apiFile(dir string) string {
	return strings.ReplaceAll(path.Join("caulk", dir), "/", "-") + ".zip"
}

// apidiff runs golang.org/x/exp/cmd/apidiff on the module in a folder, and returns its output.
func (s subject) apidiff(dir string, args ...string) string {
	tool := s.goCommand("-C", absolute(s.t, root), "tool", "-modfile=tools/go.mod", "-n", "apidiff")
	s.dir = filepath.Join(s.source, dir)
	r := s.run(strings.TrimSpace(tool), slices.Concat([]string{"-m"}, args, []string{path.Join(module, dir)})...)
	if r.status != 0 {
		s.t.Fatalf("apidiff in %s: %s", dir, r.stderr)
	}
	return r.stdout
}

func (s subject) recordAPI(record string) {
	// Export data contains the names of source files. -trimpath compiles everything again, so nothing is optimized.
	s.t.Setenv("GOFLAGS", `-trimpath "-gcflags=all=-N -l -dwarf=false"`)
	check(s.t, os.MkdirAll(filepath.Join(record, "api"), 0o755))
	for _, dir := range s.modules() {
		file := filepath.Join(record, "api", apiFile(dir))
		if !exists(file) {
			whole := filepath.Join(s.dir, apiFile(dir))
			s.apidiff(dir, "-w", whole)
			check(s.t, os.WriteFile(file, s.withoutInternal(whole), 0o644))
		}
	}
}

// withoutInternal returns an archive of apidiff without the internal packages, which it never compares.
func (s subject) withoutInternal(file string) []byte {
	whole, err := zip.OpenReader(file)
	check(s.t, err)
	defer whole.Close()
	var b bytes.Buffer
	public := zip.NewWriter(&b)
	for _, f := range whole.File {
		if !strings.Contains(f.Name, "/internal/") {
			check(s.t, public.Copy(f))
		}
	}
	check(s.t, public.Close())
	return b.Bytes()
}

// apiChanges returns the incompatible changes since a release.
func (s subject) apiChanges(record string) []string {
	var changes []string
	dirs := s.modules()
	for _, file := range glob(s.t, record, "api/*.zip") {
		i := slices.IndexFunc(dirs, func(dir string) bool { return apiFile(dir) == filepath.Base(file) })
		if i < 0 {
			changes = append(changes, "the module of "+filepath.Base(file)+": removed")
			continue
		}
		for _, line := range lines(s.apidiff(dirs[i], "-incompatible", file)) {
			line = strings.TrimPrefix(strings.TrimPrefix(line, "- "), "./")
			changes = append(changes, strings.ReplaceAll(line, module+"/", ""))
		}
	}
	return changes
}

// observeTypes returns what apidiff ignores in exported types: the JSON names of fields, of which
// the samples of observeReports lack optional ones, and the members of aliases of internal types.
func observeTypes(s subject) facts {
	var all []*packages.Package
	for _, dir := range s.modules() {
		loaded, err := packages.Load(&packages.Config{Dir: filepath.Join(s.source, dir), Mode: packages.NeedName | packages.NeedTypes}, "./...")
		check(s.t, err)
		all = append(all, loaded...)
	}
	found := facts{}
	for _, p := range all {
		if p.Name == "main" || strings.Contains(p.PkgPath, "/internal/") {
			continue
		}
		for _, name := range p.Types.Scope().Names() {
			if typ, ok := p.Types.Scope().Lookup(name).(*types.TypeName); ok && typ.Exported() {
				found.addTags(p.Name+"."+name, typ.Type())
				found.addInternalMembers(p.Name+"."+name, typ.Type())
			}
		}
	}
	return found
}

func (f facts) addTags(name string, typ types.Type) {
	fields, ok := typ.Underlying().(*types.Struct)
	if !ok {
		return
	}
	for i := range fields.NumFields() {
		switch tag, _, _ := strings.Cut(reflect.StructTag(fields.Tag(i)).Get("json"), ","); {
		case tag == "" && fields.Field(i).Embedded():
			f.addTags(name, fields.Field(i).Type())
		case tag != "" && tag != "-":
			f[name+" "+tag] = "field"
		}
	}
}

func (f facts) addInternalMembers(name string, typ types.Type) {
	named, ok := types.Unalias(typ).(*types.Named)
	if !ok || !strings.Contains(named.String(), "/internal/") {
		return
	}
	add := func(member types.Object) {
		if member.Exported() {
			f[name+"."+member.Name()] = types.TypeString(member.Type(), (*types.Package).Name)
		}
	}
	for method := range named.Methods() {
		add(method)
	}
	if fields, ok := named.Underlying().(*types.Struct); ok {
		for field := range fields.Fields() {
			add(field)
		}
	}
}
