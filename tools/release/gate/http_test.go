package gate

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

// server is a running process of caulk serve or caulk node.
type server struct {
	t       *testing.T
	process *exec.Cmd
	url     string
}

// start starts a process, whose errors go to the log of the test.
func (s subject) start(process *exec.Cmd) server {
	process.Stderr = s.t.Output()
	check(s.t, process.Start())
	started := server{t: s.t, process: process}
	s.t.Cleanup(started.kill)
	return started
}

func (s server) kill() {
	_ = s.process.Process.Kill() // it may have ended
	_ = s.process.Wait()
}

const patience = time.Minute

// ask sends a request, "METHOD PATH" or "METHOD PATH BODY". It repeats it while the server is not
// ready, for example during an election.
func (s server) ask(request string) (status int, answer string) {
	s.t.Helper()
	parts := append(strings.SplitN(request, " ", 3), "")
	client := http.Client{Timeout: patience}
	polls := time.Tick(100 * time.Millisecond)
	for start := time.Now(); ; <-polls {
		q, err := http.NewRequest(parts[0], s.url+parts[1], strings.NewReader(parts[2]))
		check(s.t, err)
		q.Header.Set("Content-Type", "application/json")
		r, err := client.Do(q)
		check(s.t, err)
		body, err := io.ReadAll(r.Body)
		r.Body.Close()
		check(s.t, err)
		if r.StatusCode < http.StatusServiceUnavailable || time.Since(start) > patience {
			return r.StatusCode, string(body)
		}
	}
}

func (s subject) serve() server {
	process := s.command(s.program(), "serve", "--addr", "127.0.0.1:0")
	stdout, err := process.StdoutPipe()
	check(s.t, err)
	page := s.start(process)
	url, err := bufio.NewReader(stdout).ReadString('\n')
	check(s.t, err)
	page.url = strings.TrimRight(url, "/\n")
	return page
}

const nodeCount = 3

// sockets are those of a cluster. Its nodes inherit them, so that no other process can take a port,
// and early requests wait.
type sockets struct {
	files          [nodeCount][]*os.File // for peers, and for clients
	peers, clients [nodeCount]string
}

func (s subject) sockets() *sockets {
	if runtime.GOOS == "windows" {
		s.t.Skip("a process cannot inherit a socket")
	}
	var all sockets
	for i := range nodeCount {
		for _, address := range []*string{&all.peers[i], &all.clients[i]} {
			listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
			check(s.t, err)
			defer listener.Close()
			file, err := listener.File()
			check(s.t, err)
			s.t.Cleanup(func() { file.Close() })
			all.files[i] = append(all.files[i], file)
			*address = listener.Addr().String()
		}
	}
	return &all
}

// node starts the node of agent i+1, with its data in ALGORITHM/data-ID.
func (s subject) node(at *sockets, i int, algorithm, timer string, flags ...string) server {
	node := s.start(s.nodeCommand(at, i, algorithm, timer, flags...))
	node.url = "http://" + at.clients[i]
	return node
}

func (s subject) nodeCommand(at *sockets, i int, algorithm, timer string, flags ...string) *exec.Cmd {
	words := fmt.Sprintf("node --algo %s --id %d --data %[1]s/data-%[2]d --timer %s --listen fd:3 --clients fd:4", algorithm, i+1, timer)
	for peer, address := range at.peers {
		if peer != i {
			words += fmt.Sprintf(" --peer %d=%s", peer+1, address)
		}
	}
	process := s.command(s.program(), append(strings.Fields(words), flags...)...)
	process.ExtraFiles = at.files[i]
	return process
}

// nodes starts all nodes of a cluster.
func (s subject) nodes(algorithm, timer string, flags ...string) []server {
	at := s.sockets()
	var nodes []server
	for i := range nodeCount {
		nodes = append(nodes, s.node(at, i, algorithm, timer, flags...))
	}
	return nodes
}

// observeRoutes returns the status of requests to every route, and the fields of the answers.
func observeRoutes(s subject) facts {
	const position = `"Flags":"--algo mark2 --wipe 3","Start":0,"Path":[{"Label":"{Prepare;1->3;n=1}"},{"Label":"{Promise;3->1;n=1}"},{"Label":"{Accept;1->2;n=1}"},{"Label":"Wipe 3"}]`
	found := s.serve().answers(
		`GET /api/algorithms`,
		`GET /api/doc/mark2`,
		`POST /api/state {"Flags":"--algo abd"}`,
		`POST /api/state {`+position+`}`,
		`POST /api/find {"Flags":"--algo mark1","To":"violation"}`,
		`POST /api/find {"Flags":"--algo master-duel","To":"violation"}`,
		`POST /api/find {"Flags":"--algo mark3","To":"end"}`,
		`POST /api/find {"Flags":"--algo mark3","To":"label","Label":"I1I1I1"}`,
		`POST /api/find {"Flags":"--algo mark3","To":"random"}`,
		`POST /api/diagram {"Flags":"--algo mark0","Part":true}`,
		`POST /api/file {"As":"path",`+position+`}`,
		`POST /api/file {"As":"test","Expr":"",`+position+`}`,
		`POST /api/file {"As":"dot",`+position+`}`,
		`POST /api/file {"As":"svg","Flags":"--algo mark0"}`,
	)
	maps.Copy(found, s.nodes("mark7", "300ms")[0].answers(
		`POST /put {"key":"k","value":"v","client":1,"number":1}`,
		`GET /get?key=k&client=1&number=2`,
		`GET /status`,
	))
	maps.Copy(found, s.nodes("mark5", "1h")[2].answers(`POST /propose {"value":"v"}`))
	maps.Copy(found, s.nodes("gearman", "1h")[0].answers(`POST /input {"action":"commit"}`))
	return found
}

var metricType = regexp.MustCompile(`(?m)^# TYPE (\w+) (\w+)$`)

// observeMonitoring returns what a supervisor uses: the health, and the types of the metrics.
func observeMonitoring(s subject) facts {
	node := s.node(s.sockets(), 0, "mark7", "1h")
	found := node.answers("GET /healthz")
	maps.Copy(found, s.node(s.sockets(), 0, "raft", "1h").answers("GET /readyz"))
	_, metrics := node.ask("GET /metrics")
	for _, m := range metricType.FindAllStringSubmatch(metrics, -1) {
		found[m[1]] = m[2]
	}
	return found
}

// answers returns the facts of the requests that the server understands.
func (s server) answers(requests ...string) facts {
	found := facts{}
	for _, request := range requests {
		status, answer := s.ask(request)
		if status != http.StatusUnprocessableEntity {
			found[request] = fmt.Sprint("status ", status)
			maps.Copy(found, fieldsOf(strings.Fields(request)[1]+" ", decode[any](s.t, answer)))
		}
	}
	return found
}

const storedKeys = 10

// nodesAspect is the data of nodes that have some further flags.
func nodesAspect(name string, flags ...string) aspect {
	return aspect{
		name:    name,
		store:   func(s subject) { storeNodes(s, flags) },
		observe: func(s subject) facts { return observeNodes(s, flags) },
	}
}

// storeNodes stores the data of a store with acknowledged puts, and of Raft after an election.
func storeNodes(s subject, flags []string) {
	store := s.nodes("mark7", "300ms", flags...)
	store[0].putKeys()
	raft := s.nodes("raft", "100ms", flags...)
	polls := time.Tick(100 * time.Millisecond)
	for start := time.Now(); !slices.ContainsFunc(raft, server.leads); <-polls {
		if time.Since(start) > patience {
			s.t.Fatal("raft elects no leader")
		}
	}
	for _, node := range append(store, raft...) {
		node.kill()
	}
}

// storeJournals stores the data of a store that is large enough for a journal, whose patches have the keys.
func storeJournals(s subject) {
	store := s.nodes("mark7", "300ms")
	store[0].put("large", strings.Repeat("x", 17<<10))
	store[0].putKeys()
	for _, node := range store {
		node.kill()
	}
}

func (s server) putKeys() {
	for k := range storedKeys {
		s.put(fmt.Sprint("k", k), fmt.Sprintf("value %d é", k))
	}
}

func (s server) put(key, value string) {
	if status, answer := s.ask(fmt.Sprintf(`POST /put {"key":%q,"value":%q}`, key, value)); status != http.StatusOK {
		s.t.Fatalf("put: status %d: %s", status, answer)
	}
}

// leads reports whether a node of Raft is the leader.
func (s server) leads() bool {
	_, answer := s.ask("GET /status")
	return strings.HasPrefix(decode[struct{ Label string }](s.t, answer).Label, "L")
}

var nonZero = regexp.MustCompile(`\b[1-9]\d*`)

// observeStore returns the values with which each node of a store answers.
func observeStore(s subject, flags ...string) facts {
	found := facts{}
	for i, node := range s.nodes("mark7", "300ms", flags...) {
		for k := range storedKeys {
			_, answer := node.ask(fmt.Sprint("GET /get?key=k", k))
			found[fmt.Sprintf("mark7 node %d k%d", i+1, k)] = decode[struct{ Value string }](s.t, answer).Value
		}
	}
	return found
}

// observeLargeStore is observeStore for values that are too long for a fact.
func observeLargeStore(s subject) facts {
	found := observeStore(s)
	for question, value := range found {
		found[question] = digest(value)
	}
	return found
}

func observeNodes(s subject, flags []string) facts {
	found := observeStore(s, flags...)
	// No timer expires, so the states are those on disk. The names of their fields do not count.
	for i, node := range s.nodes("raft", "1h", flags...) {
		_, answer := node.ask("GET /status")
		status := decode[struct {
			Incarnation int
			State       string
		}](s.t, answer)
		found[fmt.Sprint("raft node ", i+1)] = fmt.Sprint("incarnation ", status.Incarnation, ", ", nonZero.FindAllString(status.State, -1))
	}
	return found
}
