package gate

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const accepted = "accepted"

var (
	commandInHelp = regexp.MustCompile(`(?m)^  ([a-z]+)(?: \S+)*  +\S`)
	flagInHelp    = regexp.MustCompile(`(?m)^  (--[a-z-]+)(?: (\S+))?(?:  |$)`)
	flagOfTests   = regexp.MustCompile(`-caulk\.[a-z-]+`)
)

// observeCommands returns the commands and their flags: "explore", "explore --quiet" and
// "explore --algo VALUE". The help of check has the flags of tests.
func observeCommands(s subject) facts {
	found := facts{}
	for _, c := range commandInHelp.FindAllStringSubmatch(s.mustCaulk("--help").stdout, -1) {
		found[c[1]] = accepted
		for _, f := range flagInHelp.FindAllStringSubmatch(s.mustCaulk(c[1]+" --help all").stdout, -1) {
			if f[2] != "" {
				found[c[1]+" "+f[1]+" VALUE"] = accepted
			}
			if f[2] == "" || f[2][0] == '[' {
				found[c[1]+" "+f[1]] = accepted
			}
		}
	}
	for _, f := range flagOfTests.FindAllString(s.mustCaulk("check --help").stdout, -1) {
		found["go test "+f] = accepted
	}
	return found
}

func (s subject) algorithms() []string {
	var names []string
	for _, line := range lines(s.mustCaulk("algos --all").stdout) {
		names = append(names, strings.Fields(line)[0])
	}
	return names
}

// observeAlgorithms returns the algorithms, parameters and properties: "raft", "raft --param terms=2"
// and "raft --property one leader a term".
func observeAlgorithms(s subject) facts {
	const search = "explore --depth 0 --quiet --json - --algo"
	found := facts{}
	for _, name := range s.algorithms() {
		r := decode[struct {
			Params     map[string]int
			Properties []struct{ Name string }
		}](s.t, s.mustCaulk(search, name).stdout)
		found[name] = accepted
		for key, value := range r.Params {
			found[fmt.Sprintf("%s --param %s=%d", name, key, value)] = accepted
		}
		for _, p := range r.Properties {
			found[name+" --property "+p.Name] = accepted
		}
	}
	return found
}

// samples contains commands that write JSON reports, with the values of flags that are names. Some
// read the files of earlier ones. A sample that a release refuses is not a part of its record.
var samples = []string{
	"explore --algo mark1 --cover",
	"explore --algo mark2 --wipe 3 --max-wipes 1 --keep-going",
	"explore --algo mark2 --wipe 3 --search bfs --graph states --dot states.dot --sequence path.txt",
	"explore --algo mark2 --wipe 3 --search dfs --graph labels --dot labels.dot --sequence path.mmd",
	"explore --algo mark3 --search random --max-states 50 --seed 1",
	"explore --algo mark3 --search random --max-states 50 --shard 1/2",
	"merge report.json",
	"explore --algo mark3 --network bag",
	"explore --algo mark3 --network set",
	"explore --algo mark3 --network fifo",
	"explore --algo mark3 --network tcp",
	"explore --algo mark3 --reduce none",
	"explore --algo twophase --param managers=2 --symmetry --crash 2", // it has a note
	"explore --algo twophase --max-states 10 --max-memory 1GB --max-time 1m",
	"explore --algo master-duel",
	"explore --algo twophase --max-partitions 1 --timers-last --max-timeouts unlimited",
	"explore --algo twophase --faults --verbose",
	"explore --algo election --max-states 500",
	"explore --algo leaseread-drift",
	"list --algo mark1",
	"diff mark0 mark1",
	"diff mark1 mark2b",
	"diff mark2 mark3 --wipe 3",
	"run --algo mark7 --in-process --duration 2s --timer 50ms --clients 1 --dir ran",
	"validate ran/trace",
	"diff mark2 mark3 --wipe 3 --effort 1",
	"explore --algo mark0 --wipe 2",
	"explore --algo twophase-log --param managers=6 --effort 1",
	"explore --algo raft --agents 5 --effort 1",
	"diff resend-twice resend --param commands=9 --max-disconnects 9 --effort 1",
	"explore --algo twophase --property consistent",
	"explore --algo election --depth 2",
	"explore --algo twophase-log --param managers=7 --effort 1",                     // it is large enough to have smaller settings
	"diff resend-twice resend --param commands=9 --max-disconnects 1000 --effort 1", // likewise

	// Its fix is proved only in a smaller setting.
	"diff raft-forgetsvote raft --restart 1,2,3 --max-restarts 2 --param terms=5 --param entries=4 --param candidates=3 --param rivals=3 --effort 1",
}

// observeReports returns the exit status of each sample, and the fields in the reports of each
// command.
func observeReports(s subject) facts {
	found := facts{}
	for _, sample := range samples {
		r := s.caulk(sample, "--quiet", "--json", "-")
		if r.status == statusBadUsage {
			continue
		}
		found[sample] = fmt.Sprint("exit ", r.status)
		report := decode[map[string]any](s.t, r.stdout)
		if size, ok := report["size"].(map[string]any); ok {
			delete(size, "advice") // a later release can have none for a sample; observeTypes has its fields
		}
		maps.Copy(found, fieldsOf(fmt.Sprintf("%s %s ", strings.Fields(sample)[0], report["schema"]), report))
		check(s.t, os.WriteFile(filepath.Join(s.dir, "report.json"), []byte(r.stdout), 0o644))
	}
	return found
}

// counted contains small settings with every network and kind of fault.
var counted = []string{
	"mark3", "mark3 --network set", "mark3 --network fifo", "mark3 --network tcp", "mark3 --lossy", "mark3 --wipe 3",
	"twophase", "twophase --faults", "twophase --max-partitions 1", "twophase-log --slow-restarts",
	"election --param checkquorum=1", "resend", "ricartagrawala",
}

// observeCounts returns the counts of complete searches without reductions. No other count is promised.
func observeCounts(s subject) facts {
	found := facts{}
	for _, setting := range counted {
		r := s.caulk("explore --reduce none --keep-going --quiet --json - --algo " + setting)
		found[setting] = s.fields(r, "complete", "states", "transitions", "depth")
	}
	return found
}

var fieldName = regexp.MustCompile(`^[A-Za-z]\w*$`)

// fieldsOf returns the paths in a JSON value, such as ".properties[].name", also with their types.
// Keys that are not names, such as the IDs of agents, are data.
func fieldsOf(path string, value any) facts {
	found := facts{}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, field := range value {
			if fieldName.MatchString(key) {
				found[path+"."+key] = "field"
				maps.Copy(found, fieldsOf(path+"."+key, field))
			} else {
				maps.Copy(found, fieldsOf(path+".*", field))
			}
		}
	case []any:
		for _, element := range value {
			maps.Copy(found, fieldsOf(path+"[]", element))
		}
	default:
		found[fmt.Sprintf("%s as %T", path, value)] = "value"
	}
	return found
}
