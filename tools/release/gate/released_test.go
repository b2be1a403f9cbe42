package gate

import (
	"flag"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// lastReleases are the releases whose source the tests take from the Git history.
var lastReleases = []string{"dd738911", "759d65e1"}

var (
	withHistory = flag.Bool("history", false, "run the tests that need the source of the last releases")
	onlyTests   = flag.String("only", "", "compare only the released test functions that match")
)

// sourceOf returns a folder with the source of a release, which must not be changed. The folder stays
// in the user's cache, because the go command would compile the release again in another one.
func sourceOf(t *testing.T, release string) string {
	if !*withHistory {
		t.Skip("make released runs this test")
	}
	cache, err := os.UserCacheDir()
	check(t, err)
	dir := filepath.Join(cache, "caulk", "releases", release)
	if !exists(dir) {
		checkOut(t, release, dir)
	}
	moveLibraries(t, dir) // an older gate can have filled the cache
	return dir
}

// checkOut writes the files of a release to a new folder.
func checkOut(t *testing.T, release, dir string) {
	partial := dir + ".partial"
	check(t, os.RemoveAll(partial))
	for _, args := range [][]string{
		{"clone", "--quiet", "--shared", "--no-checkout", ".", partial},
		{"-C", partial, "checkout", "--quiet", release},
	} {
		r := subject{t: t, dir: root}.run("git", args...)
		if r.status != 0 {
			t.Fatalf("git is %s; a shallow clone needs git fetch --unshallow", r.refusal())
		}
	}
	check(t, os.RemoveAll(filepath.Join(partial, ".git")))
	check(t, os.Rename(partial, dir))
}

var (
	// presentation matches the packages whose tests compare text and pictures for people.
	presentation = regexp.MustCompile(`^(cli|graphviz|sequence|web)$`)

	// controlled matches the packages whose tests also run under caulk check.
	controlled = regexp.MustCompile(`internal/(testonly/)?cases$|^examples/(dials|races|clusters|clients/postgres/(dsn|worker))\b`)

	runners = map[string]func(s subject, args ...string) result{"test": goTest, "check": caulkCheck}
)

// TestReleasedTests runs those tests of the last releases that use only the public API with this
// checkout. Their new failures must be exactly those in the release's verdicts.txt.
// It prints how many tests it compares and drops, and demands the numbers in minimumsFile.
// There is a subtest for each run of a package, such as b6f0cc2/check:examples:races.
func TestReleasedTests(t *testing.T) {
	now := newVersion(t, *checkout)
	selected, err := regexp.Compile(*onlyTests)
	check(t, err)
	shared := &sharedRuns{runs: map[runKey]*sharedRun{}}
	for i, release := range lastReleases {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			old := newVersion(t, sourceOf(t, release))
			user := now.in(t, old.source)
			check(t, os.CopyFS(filepath.Join(user.dir, "examples", "dials"), os.DirFS("testdata/dials")))
			dirs := slices.DeleteFunc(user.extractTests(), presentation.MatchString)
			if i%2 == 1 {
				slices.Reverse(dirs) // in the same order, one release would wait for each shared run
			}
			tests := extracted{old, user.dir, takeSnapshot(t, os.DirFS(user.dir)), shared}
			listed := readExcuses(t, filepath.Join(releases, release, "verdicts.txt"))
			minimums := readFacts(t, minimumsFile)
			var total tally
			compare := func(runner, dir string) {
				name := runner + ":" + strings.ReplaceAll(dir, "/", ":")
				excused := listed.take(name + " ")
				skipped := slices.Sorted(maps.Keys(excused.take("skip ")))
				maps.DeleteFunc(excused, func(test string, _ []string) bool {
					return !selected.MatchString(functionOf(test))
				})
				minimum := minimums[name]
				delete(minimums, name)
				t.Run(name, func(t *testing.T) {
					s := subject{now, t, filepath.Join(user.dir, dir)}
					unselected := slices.DeleteFunc(s.declaredTests(), selected.MatchString)
					runs, count := s.compareRuns(tests, runner, slices.Concat(skipped, unselected))
					total.add(count)
					if count.dropped > 0 {
						count.print(release + "/" + name)
					}
					for _, problem := range excused.problems("verdicts.txt", name+" ", runs.failures()) {
						t.Error(problem)
					}
					if *onlyTests == "" {
						check(t, count.meets(minimum))
					}
				})
			}
			for _, dir := range dirs {
				compare("test", dir)
				if controlled.MatchString(dir) {
					compare("check", dir)
				}
			}
			total.print(release)
			for _, name := range slices.Sorted(maps.Keys(minimums)) {
				_, dir, _ := strings.Cut(name, ":")
				isNewer := i < len(lastReleases)-1 && !exists(filepath.Join(old.source, strings.ReplaceAll(dir, ":", "/")))
				if !isNewer {
					t.Errorf("%s has a minimum in %s, but no tests", name, minimumsFile)
				}
			}
			for _, problem := range listed.problems("verdicts.txt", "", nil) {
				t.Error(problem)
			}
		})
	}
}

// extracted is the tests of a release, as modules of a user.
type extracted struct {
	release version
	root    string
	files   snapshot
	shared  *sharedRuns
}

// compareRuns runs the tests of the subject's folder, and counts them. Only those that do not pass
// today are run with their release, too.
func (s subject) compareRuns(tests extracted, runner string, skipped []string) (comparison, tally) {
	declared := s.declaredTests()
	s.importing(s.version, tests.root).prune()
	kept := s.declaredTests()
	dropped := slices.DeleteFunc(declared, func(name string) bool { return slices.Contains(kept, name) })
	if len(dropped) > 0 {
		s.t.Logf("these tests need internal code: %v", dropped)
	}
	key := runKey{
		name:        path.Base(s.t.Name()),
		skipped:     strings.Join(skipped, " "),
		fingerprint: tests.files.fingerprint(s.inputs(tests.root)),
	}
	today := tests.shared.once(key, func() map[string]testRun { return s.runTests(runner, skipped) })
	passed := topLevel(today, "pass")
	var before map[string]testRun
	if len(topLevel(today, "fail", "skip")) > 0 {
		before = s.importing(tests.release, tests.root).runTests(runner, slices.Concat(skipped, passed))
	}
	failing := topLevel(before, "fail")
	s.t.Logf("%d tests pass; these also fail with the release: %v", len(passed), failing)
	return comparison{before, today}, tally{
		compared: len(passed) + len(topLevel(before, "pass")),
		dropped:  len(dropped),
		skipped:  len(skipped) + len(topLevel(before, "skip")),
		failing:  len(failing),
	}
}

// runTests runs the tests of the subject's folder, except some. A test that panics ends the binary,
// so after a failure it runs those that are left.
func (s subject) runTests(runner string, skipped []string) map[string]testRun {
	skip := "-skip=^(" + strings.Join(skipped, "|") + ")$"
	start := time.Now()
	r := runners[runner](s, "-mod=mod", "-vet=off", "-json", "-timeout=30m", "-run=^Test", skip, ".")
	s.t.Logf("%.0f s with %s", time.Since(start).Seconds(), s.source)
	if r.status == 0 && !strings.Contains(r.stdout, `"Test":`) {
		return nil
	}
	runs := s.tests(r)
	if r.status == 0 {
		return runs
	}
	ended := topLevel(runs, "pass", "fail", "skip")
	if len(ended) == 0 {
		s.t.Fatalf("no test ends:\n%s", r.stdout)
	}
	maps.Copy(runs, s.runTests(runner, slices.Concat(skipped, ended)))
	return runs
}

// topLevel returns the names of the tests, without subtests, that have ended with one of some actions.
func topLevel(runs map[string]testRun, actions ...string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(runs)), func(name string) bool {
		return strings.Contains(name, "/") || !slices.Contains(actions, runs[name].action)
	})
}
