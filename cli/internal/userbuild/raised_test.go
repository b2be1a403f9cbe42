package userbuild

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/caulk-go/caulk/internal/longtest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// addModule adds the files of a module with one package. Semicolons separate the lines of its go.mod.
func addModule(files fstest.MapFS, folder, path, lines string, imports ...string) {
	source := "package p\n"
	for _, name := range imports {
		source += fmt.Sprintf("import _ %q\n", name)
	}
	files[folder+"/p.go"] = &fstest.MapFile{Data: []byte(source)}
	files[folder+"/go.mod"] = &fstest.MapFile{Data: []byte("module " + path + "\ngo 1.26.0\n" + strings.ReplaceAll(lines, ";", "\n"))}
}

// useProxy makes the go command get its modules from a folder.
func useProxy(t *testing.T) {
	proxy := fstest.MapFS{}
	publish := func(path, version, lines string, imports ...string) {
		files := fstest.MapFS{}
		addModule(files, path+"@"+version, path, lines, imports...)
		var packed bytes.Buffer
		w := zip.NewWriter(&packed)
		for name, file := range files {
			entry, err := w.Create(name)
			check(t, err)
			entry.Write(file.Data)
		}
		check(t, w.Close())
		name := path + "/@v/" + version
		proxy[name+".zip"] = &fstest.MapFile{Data: packed.Bytes()}
		proxy[name+".mod"] = files[path+"@"+version+"/go.mod"]
	}
	for _, version := range []string{"v1.3.0", "v1.10.0"} {
		publish("a.test/sys", version, "")
		publish("a.test/bolt", version, "require a.test/sys "+version, "a.test/sys")
		publish("a.test/wal", version, "require a.test/bolt "+version+"; require a.test/sys "+version, "a.test/bolt")
	}
	publish("a.test/idle", "v1.0.0", "require a.test/sys v1.3.0")
	publish(caulkModule, "v0.2.0", "require a.test/bolt v1.10.0; require a.test/sys v1.10.0", "a.test/sys")
	dir := t.TempDir()
	check(t, os.CopyFS(dir, proxy))
	t.Setenv("GOPROXY", "file:///"+strings.TrimPrefix(filepath.ToSlash(dir), "/"))
	t.Setenv("GONOPROXY", "none")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GOFLAGS", "-modcacherw")
}

func TestRaised(t *testing.T) {
	longtest.Require(t)
	useProxy(t)
	const bolt, sys = "{a.test/bolt v1.3.0 v1.10.0}", "{a.test/sys v1.3.0 v1.10.0}"
	for _, c := range []struct{ name, lines, imports, want string }{
		{"indirect", "require a.test/wal v1.3.0", "a.test/wal", bolt + " " + sys},
		{"cured", "require a.test/wal v1.3.0; replace a.test/bolt => a.test/bolt v1.3.0", "a.test/wal", sys},
		{"raised by another", "require a.test/wal v1.10.0", "a.test/wal", ""},
		{"raised by the user", "require a.test/wal v1.3.0; require a.test/bolt v1.10.0", "a.test/wal a.test/bolt", ""},
		{"imported only by caulk", "require a.test/idle v1.0.0", "a.test/idle", ""},
		{"module of tests", "require a.test/app v0.0.0; replace a.test/app => ../app", "a.test/app a.test/sys", sys},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := fstest.MapFS{}
			addModule(files, "app", "a.test/app", "require a.test/sys v1.3.0", "a.test/sys")
			addModule(files, "user", "a.test/user", c.lines+"; require "+caulkModule+" v0.2.0", append(strings.Fields(c.imports), caulkModule)...)
			t.Chdir(t.TempDir())
			check(t, os.CopyFS(".", files))
			check(t, os.Rename("user/p.go", "user/p_test.go"))
			if output, err := exec.Command("go", "-C", "user", "mod", "tidy").CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, output)
			}
			got, err := Raised(t.Context(), []string{"-C", "user"}, Parse(strings.Fields("-v -modfile go.mod . -caulk.keep")))
			if err != nil || fmt.Sprint(got) != "["+c.want+"]" {
				t.Errorf("%v, %v; want [%s]", got, err, c.want)
			}
		})
	}
}
