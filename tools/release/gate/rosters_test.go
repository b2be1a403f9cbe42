package gate

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
)

// observeBackup opens the folders of a store whose nodes were stopped. The nodes must still know each
// other's folders, and the last request of client 7.
func observeBackup(s subject, _ facts) facts {
	emptied := s.in(s.t, s.dir)
	check(s.t, os.RemoveAll(filepath.Join(emptied.dir, "mark7", "data-3")))
	reused := s.in(s.t, s.dir).nodes("mark7", "300ms")[0]
	reused.ask("GET /get?key=k0")
	status, _ := reused.ask(`POST /put {"key":"k0","value":"other","client":7,"number":3}`)
	found := observeStore(s)
	found["a reused number"] = fmt.Sprint("status ", status)
	maps.Copy(found, observeLostDisk(emptied, nil))
	return found
}

// observeLostDisk starts the nodes of a store, of which the third has lost data, and so must exit.
func observeLostDisk(s subject, _ facts) facts {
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

// observePackedStore is observeLargeStore for files that are packed with gzip.
func observePackedStore(s subject, _ facts) facts {
	for _, file := range glob(s.t, s.dir, "mark7/*/*.gz") {
		packed, err := gzip.NewReader(strings.NewReader(read(s.t, file)))
		check(s.t, err)
		content, err := io.ReadAll(packed)
		check(s.t, err)
		check(s.t, os.WriteFile(strings.TrimSuffix(file, ".gz"), content, 0o600))
		check(s.t, os.Remove(file))
	}
	return observeLargeStore(s, nil)
}
