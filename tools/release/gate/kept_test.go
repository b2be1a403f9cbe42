package gate

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// keptAspect returns the aspect of the paths that -caulk.keep writes for a package of testdata/kept.
// Each test there is violated, and needs one kind of move for that. run runs the tests of a folder.
func keptAspect(name, pkg string, run func(s subject, args ...string) result) aspect {
	return aspect{
		name:   name,
		isList: true,
		store: func(s subject) {
			user := s.keptUser(pkg)
			r := run(user, "-vet=off", ".", "-caulk.keep")
			if !exists(user.keptFolder()) {
				s.t.Fatalf("no path is kept:\n%s%s", r.stdout, r.stderr)
			}
			check(s.t, os.CopyFS(s.dir, os.DirFS(user.keptFolder())))
			check(s.t, os.RemoveAll(user.keptFolder()))
		},
		observe: func(s subject) facts {
			user := s.keptUser(pkg)
			s.lend(user.keptFolder())
			return s.keptFailures(run(user, "-vet=off", "-json", "."))
		},
	}
}

func goTest(s subject, args ...string) result {
	return s.run("go", append([]string{"test"}, args...)...)
}

func caulkCheck(s subject, args ...string) result { return s.caulk("check", args...) }

// keptUser returns the version in a package of a copy of testdata/kept, which can import all its modules.
func (s subject) keptUser(pkg string) subject {
	u := s.workspace("kept", s.modules()...)
	u.dir = filepath.Join(u.dir, pkg)
	return u
}

func (s subject) keptFolder() string { return filepath.Join(s.dir, "testdata", "caulk") }

var keptNote = regexp.MustCompile(`this is the kept path \S+?([0-9a-f]+\.(?:json|plan))`)

// keptFailures returns what each test has done with its stored path, given the output of go test -json.
// A search would find the violation, too, so a test must also say that it has not needed one.
func (s subject) keptFailures(r result) facts {
	runs := s.tests(r)
	found := facts{}
	for _, file := range glob(s.t, s.dir, "*/*") {
		test := filepath.Base(filepath.Dir(file))
		question := path.Join(test, filepath.Base(file))
		property := decode[struct{ Property string }](s.t, read(s.t, file)).Property
		note := keptNote.FindStringSubmatch(runs[test].output)
		found[question] = "violates " + property
		if runs[test].action != "fail" || note == nil || note[1] != filepath.Base(file) || !strings.Contains(runs[test].output, ": "+property+": ") {
			found[question] = refused + "the path does not lead to this violation"
			s.t.Log(runs[test].output)
		}
	}
	return found
}

// observeWords runs the values of -caulk.path that tests of testdata/kept/cluster have printed. Each
// line of the file has a test, a value and the violated property.
func observeWords(s subject) facts {
	user := s.keptUser("cluster")
	found := facts{}
	for _, line := range lines(read(s.t, filepath.Join(s.dir, "words.txt"))) {
		parts := strings.SplitN(line, " ", 3)
		test, word, property := parts[0], parts[1], parts[2]
		r := caulkCheck(user, "-vet=off", "-run", "^"+test+"$", ".", "-caulk.path="+word)
		found[test] = "violates " + property
		if r.status != statusViolated || !strings.Contains(r.stdout, ": "+property+": ") {
			found[test] = r.refusal()
			s.t.Log(r.stdout)
		}
	}
	return found
}
