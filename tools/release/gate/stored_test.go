package gate

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// openEach returns what open reads from each stored file that matches a pattern.
func (s subject) openEach(pattern string, open func(file string) string) facts {
	found := facts{}
	for _, file := range glob(s.t, s.dir, pattern) {
		found[filepath.Base(file)] = open(file)
	}
	return found
}

var stillFails = regexp.MustCompile(`still fails(?: at move \d+ of \d+)?`)

// failure returns where a replayed path fails.
func (r result) failure() string {
	where := stillFails.FindString(r.stdout)
	if r.status != statusViolated || where == "" || r.hasUnknownKey() {
		return r.refusal()
	}
	return where
}

var unknownKey = regexp.MustCompile(`the key .* is unknown`)

// hasUnknownKey reports whether a command has ignored a part of a file. A field that caulk no longer
// writes must still be known.
func (r result) hasUnknownKey() bool { return unknownKey.MatchString(r.stderr) }

// fields returns some fields of the JSON report that a command has printed.
func (s subject) fields(r result, names ...string) string {
	if r.status > statusViolated || r.hasUnknownKey() {
		return r.refusal()
	}
	report := decode[map[string]any](s.t, r.stdout)
	var list []string
	for _, name := range names {
		list = append(list, fmt.Sprint(name, " ", report[name]))
	}
	return strings.Join(list, ", ")
}

// storePaths stores the report of every algorithm that is violated in the setting that its
// description suggests.
func storePaths(s subject) {
	for _, name := range s.algorithms() {
		_, suggested, _ := strings.Cut(s.mustCaulk("algos", name).stdout, "\nTry: caulk ")
		report := s.mustCaulk(suggested + " --max-states 1000000 --quiet --json -").stdout
		if decode[struct{ Violation any }](s.t, report).Violation != nil {
			check(s.t, os.WriteFile(filepath.Join(s.dir, name+".json"), []byte(report), 0o644))
		}
	}
}

func observePaths(s subject) facts {
	return s.openEach("*.json", func(file string) string { return s.caulk("replay", file).failure() })
}

func storeCheckpoints(s subject) {
	s.mustCaulk("explore --algo mark2 --wipe 3 --max-states 10 --checkpoint mark2.checkpoint")
	s.mustCaulk("explore --algo mark4 --max-states 30 --checkpoint mark4.checkpoint")
	s.mustCaulk("explore --algo twophase --param managers=5 --max-states 1000 --checkpoint twophase.checkpoint")
	s.mustCaulk("explore --algo twophase --max-partitions 1 --max-states 100 --checkpoint twophase-partition.checkpoint")
	s.mustCaulk("explore --algo election --param checkquorum=1 --max-states 1500 --checkpoint election.checkpoint")
	s.mustCaulk("explore --algo leaseread-drift --max-states 1500 --checkpoint leaseread-drift.checkpoint")
	s.mustCaulk("explore --algo twophase --param managers=5 --symmetry --max-states 100 --checkpoint twophase-symmetry.checkpoint")
	s.mustCaulk("explore --algo twophase-log --slow-restarts --max-states 100 --checkpoint twophase-slow.checkpoint")
}

const resume = "explore --quiet --json - --resume"

// observeCheckpoints returns how the search of each checkpoint ends, and whether it uses the stored
// states. A search from the start has the same end, so only one that stops at once shows that.
func observeCheckpoints(s subject) facts {
	found := facts{}
	for _, file := range glob(s.t, s.dir, "*.checkpoint") {
		name := filepath.Base(file)
		r := s.caulk(resume, file)
		found[name] = s.fields(r, "verdict")
		if strings.HasPrefix(found[name], refused) {
			continue
		}
		end := decode[searched](s.t, r.stdout)
		if end.Complete && !end.Reduced && len(end.Symmetry) == 0 {
			found[name+" ends with"] = fmt.Sprint("states ", end.States)
		}
		header := decode[struct{ States int }](s.t, strings.SplitN(read(s.t, file), "\n", 3)[1])
		stopped := decode[searched](s.t, s.mustCaulk(resume, file, "--max-states", "1").stdout)
		if stopped.States == header.States {
			found[name+" goes on from"] = fmt.Sprint("states ", header.States)
		}
	}
	return found
}

// searched is a part of the report of a search.
type searched struct {
	States            int
	Complete, Reduced bool
	Symmetry          []any
}

func storeTraces(s subject) {
	for name, flags := range map[string]string{
		"abd": "", "mark4": "", "twophase": "", "raft": "--clients 0",
		"mark5": "--clients 0 --restart 2@500ms", "mark7": "--clients 1 --delay 100ms..150ms",
		"leaseread": "", "election": "--partition 1|2,3@300ms..1s",
	} {
		dir := s.t.TempDir()
		s.mustCaulk("run --duration 1500ms "+flags, "--algo", name, "--dir", dir)
		check(s.t, os.CopyFS(filepath.Join(s.dir, name), os.DirFS(filepath.Join(dir, "trace"))))
	}
}

func observeTraces(s subject) facts {
	return s.openEach("*", func(dir string) string { return s.fields(s.caulk("validate --json -", dir), "verdict", "steps") })
}

// observeNotedTraces validates traces whose notes depend on the fields has_queues and tick.
func observeNotedTraces(s subject) facts {
	return s.openEach("*", func(dir string) string {
		r := s.mustCaulk("validate --json -", dir)
		notes := decode[struct{ Notes []any }](s.t, r.stdout).Notes
		return fmt.Sprintf("%s, notes %d", s.fields(r, "verdict", "steps"), len(notes))
	})
}

// observePartialTraces validates traces with messages whose senders have no trace. They are valid
// only because of the fields version and outside.
func observePartialTraces(s subject) facts {
	return s.openEach("*", func(dir string) string {
		return s.fields(s.caulk("validate --json -", dir), "verdict", "steps", "assumed", "outside", "missing")
	})
}

// observeJudgedTraces validates traces that lack their beginning, and returns from which line on
// their properties are judged.
func observeJudgedTraces(s subject) facts {
	return s.openEach("*", func(dir string) string {
		r := s.mustCaulk("validate --strict --json -", dir)
		report := decode[struct {
			Notes []any
			From  struct {
				File string
				Line int
			} `json:"judged_from"`
		}](s.t, r.stdout)
		return fmt.Sprintf("%s, from %s:%d, notes %d", s.fields(r, "verdict", "steps", "judged"),
			filepath.Base(report.From.File), report.From.Line, len(report.Notes))
	})
}

// observeShards merges the stored reports of the shards of one search.
func observeShards(s subject) facts {
	r := s.mustCaulk("merge --quiet --json -", glob(s.t, s.dir, "*.json")...)
	report := decode[struct {
		Verdict string
		Walks   int
		Caveats []struct{ Kind string }
	}](s.t, r.stdout)
	found := s.mergedSubjects()
	found["merged"] = fmt.Sprintf("verdict %s, walks %d", report.Verdict, report.Walks)
	found["caveats"] = fmt.Sprint(report.Caveats)
	return found
}

// observeDeepShards merges the shards of each search for deep bugs. All shards have made the same
// first effort, so its moves count once.
func observeDeepShards(s subject) facts {
	return s.openEach("*", func(dir string) string {
		r := s.mustCaulk("merge --quiet --json -", glob(s.t, dir, "*.json")...)
		effort := decode[struct {
			Effort struct {
				Aim          string
				SampledMoves int  `json:"sampled_moves"`
				LacksMemory  bool `json:"lacks_memory"`
				Rounds       struct {
					All, Made, Moves int
					FairRuns         map[string]int `json:"fair_runs"`
				}
			}
		}](s.t, r.stdout).Effort
		return fmt.Sprintf("%+v", effort)
	})
}

// mergedSubjects returns the caveats with a subject that merge keeps if one shard has other texts for
// them. A later release can reword a caveat, so merge must compare the subjects.
func (s subject) mergedSubjects() facts {
	s = s.in(s.t, s.dir)
	shards := glob(s.t, s.dir, "*.json")
	reworded := strings.ReplaceAll(read(s.t, shards[0]), `"text": "`, `"text": "reworded: `)
	check(s.t, os.WriteFile(shards[0], []byte(reworded), 0o644))
	report := decode[struct {
		Caveats []struct{ Kind, Timer, Subject string }
	}](s.t, s.mustCaulk("merge --quiet --json -", shards...).stdout)
	found := facts{}
	for _, c := range report.Caveats {
		if c.Subject != "" {
			found[fmt.Sprintf("the reworded caveat %s for %q of %s", c.Kind, c.Timer, c.Subject)] = "kept"
		}
	}
	return found
}

// storeArtifacts stores the artifacts of a scenario that caulk show reads.
func storeArtifacts(s subject) {
	out := s.t.TempDir()
	s.user().goCommand("test", "-vet=off", "./told", "-artifacts", "-outputdir", out)
	check(s.t, filepath.WalkDir(out, func(file string, d fs.DirEntry, err error) error { // the depth of the folder depends on the release of Go
		if err != nil || !slices.Contains([]string{"outcome.json", "report.json", "sequence.svg"}, d.Name()) {
			return err
		}
		return os.WriteFile(filepath.Join(s.dir, d.Name()), []byte(read(s.t, file)), 0o644)
	}))
}

var stepOfStory = regexp.MustCompile(`(?m)^ *(\d+)  (.*)$`)

// observeArtifacts returns what caulk show makes of the stored artifacts of a test: the first change in each step of its story, and the index.
func observeArtifacts(s subject) facts {
	found := facts{}
	for _, step := range stepOfStory.FindAllStringSubmatch(s.mustCaulk("show report.json").stdout, -1) {
		first, _, _ := strings.Cut(step[2], ",")
		found["step "+step[1]] = strings.Join(strings.Fields(first), " ")
	}
	s.mustCaulk("show .")
	index := read(s.t, filepath.Join(s.dir, "index.html"))
	for _, text := range []string{"TestWipe/mark2", "violated: consistent", "0 of 1 check failed", `src="sequence.svg"`} {
		found["the index has "+text] = fmt.Sprint(strings.Contains(index, text))
	}
	return found
}

// observeITF returns whether the search that wrote each stored file still writes the same variables
// and first state. Only other tools read the format, and a search may find another path.
func observeITF(s subject) facts {
	type itf struct {
		Vars   []string
		States [1]any
	}
	settings := map[string]string{"mark2.itf.json": "mark2 --wipe 3", "twophase-blocking.itf.json": "twophase-blocking --faults"}
	return s.openEach("*.itf.json", func(file string) string {
		again := filepath.Join(s.t.TempDir(), "again.json")
		s.mustCaulk("explore --quiet "+settings[filepath.Base(file)], "--itf", again)
		written := decode[itf](s.t, read(s.t, again))
		stored := decode[itf](s.t, read(s.t, file))
		if !reflect.DeepEqual(written, stored) {
			return refused + "the search writes other variables, or another first state"
		}
		return "written again"
	})
}

// digest returns a short hash of a text.
func digest(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
