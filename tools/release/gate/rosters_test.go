package gate

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// observeBackup opens the folders of a store whose nodes were stopped. The nodes must still know each
// other's folders, and the last request of client 7.
func observeBackup(s subject) facts {
	emptied := s.in(s.t, s.dir)
	check(s.t, os.RemoveAll(filepath.Join(emptied.dir, "mark7", "data-3")))
	reused := s.in(s.t, s.dir).nodes("mark7", "300ms")[0]
	reused.ask("GET /get?key=k0")
	status, _ := reused.ask(`POST /put {"key":"k0","value":"other","client":7,"number":3}`)
	found := observeStore(s)
	found["a reused number"] = fmt.Sprint("status ", status)
	maps.Copy(found, observeLostDisk(emptied))
	return found
}

// observeLostDisk starts the nodes of a store, of which the third has lost data, and so must exit.
func observeLostDisk(s subject) facts {
	at := s.sockets()
	s.node(at, 0, "mark7", "300ms")
	s.node(at, 1, "mark7", "300ms")
	process := s.nodeCommand(at, 2, "mark7", "300ms")
	var log strings.Builder
	process.Stderr = &log
	check(s.t, process.Start())
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = process.Process.Kill() }) // it may have ended
	_ = process.Wait()                                            // the status says how
	const question = "node 3, which has lost data"
	r := result{status: process.ProcessState.ExitCode(), stderr: log.String()}
	if r.status != statusBadUsage || !strings.Contains(r.stderr, "lost data") {
		return facts{question: r.refusal()}
	}
	return facts{question: "exits, and says so"}
}

var (
	countOfWipes = regexp.MustCompile(`\d+ wipes`)
	oldValue     = regexp.MustCompile(`old\d`)
)

// observeWiped opens the folders of a store whose third node has started from a backup, and has set it aside. The nodes must
// remember that wipe, and the backup must still open.
func observeWiped(s subject) facts {
	flags := []string{"--wipe", "all", "--max-wipes", "1"}
	s.unpackNodes()
	again, aside := s.in(s.t, s.dir), s.in(s.t, s.dir)
	found := observeStore(s, flags...)

	check(s.t, os.RemoveAll(filepath.Join(again.dir, "mark7", "data-2")))
	nodes := again.nodes("mark7", "300ms", flags...)
	wipes := ""
	for start := time.Now(); wipes == "" && time.Since(start) < patience; { // the count takes some packets
		nodes[1].ask("GET /get?key=k0")
		_, status := nodes[0].ask("GET /status")
		wipes = countOfWipes.FindString(status)
	}
	found["after one more wipe"] = wipes

	third := filepath.Join(aside.dir, "mark7", "data-3")
	check(s.t, os.Rename(glob(s.t, third, "node.db.before-*")[0], filepath.Join(third, "node.db")))
	_, status := aside.node(aside.sockets(), 2, "mark7", "1h", flags...).ask("GET /status")
	found["what was set aside"] = fmt.Sprint(slices.Compact(slices.Sorted(slices.Values(oldValue.FindAllString(status, -1)))))
	return found
}

var queuedValue = regexp.MustCompile(`queued\d`)

// observeSealed opens the folders of a store whose first node was stopped with three puts queued
// for the third. No timer expires and no client asks, so only the stored queues can deliver the
// puts. No node may report a loss.
func observeSealed(s subject) facts {
	s.unpackNodes()
	return s.deliverSealed()
}

var droppedVersion = regexp.MustCompile(`with version (\d+) is dropped`)

// observeVersioned is observeSealed for queues of version 1 of the agent. Version 2 must deliver
// them, and version 3 must say that it drops them.
func observeVersioned(s subject) facts {
	s.unpackNodes()
	far := s.in(s.t, s.dir)
	found := s.deliverSealed("--agent-version", "2")
	_, status := far.node(far.sockets(), 0, "mark7", "1h", "--network", "fifo", "--agent-version", "3").ask("GET /status")
	var dropped []string
	for _, fault := range decode[struct{ Unchecked []string }](s.t, status).Unchecked {
		if match := droppedVersion.FindStringSubmatch(fault); match != nil {
			dropped = append(dropped, match[1])
		}
	}
	found["the versions that version 3 drops"] = fmt.Sprint(dropped)
	return found
}

// deliverSealed starts the nodes, and returns the puts that arrive and the faults that they report.
func (s subject) deliverSealed(flags ...string) facts {
	nodes := s.nodes("mark7", "1h", append(flags, "--network", "fifo")...)
	state := ""
	polls := time.Tick(100 * time.Millisecond)
	for start := time.Now(); !strings.Contains(state, "queued2") && time.Since(start) < patience; {
		<-polls
		_, status := nodes[2].ask("GET /status")
		state = decode[struct{ State string }](s.t, status).State
	}
	arrived := queuedValue.FindAllString(state, -1)
	slices.Sort(arrived)
	found := facts{"the puts at node 3": fmt.Sprint(slices.Compact(arrived))}
	for i, node := range nodes {
		_, status := node.ask("GET /status")
		faults := decode[struct{ Unchecked []string }](s.t, status).Unchecked
		found[fmt.Sprint("the unchecked faults of node ", i+1)] = fmt.Sprint(faults)
	}
	return found
}

// observeKeptTest runs the tests of a kept package, which open the stored files as their testdata.
func observeKeptTest(name string) func(subject) facts {
	return func(s subject) facts {
		user := s.keptUser(name)
		s.lend(filepath.Join(user.dir, "testdata"))
		return user.passingTests(".")
	}
}

// observePackedStore is observeLargeStore for files that are packed with gzip.
func observePackedStore(s subject) facts {
	s.unpackNodes()
	return observeLargeStore(s)
}

func (s subject) unpackNodes() {
	for _, file := range glob(s.t, s.dir, "mark7/*/*.gz") {
		packed, err := gzip.NewReader(strings.NewReader(read(s.t, file)))
		check(s.t, err)
		content, err := io.ReadAll(packed)
		check(s.t, err)
		check(s.t, os.WriteFile(strings.TrimSuffix(file, ".gz"), content, 0o600))
		check(s.t, os.Remove(file))
	}
}
