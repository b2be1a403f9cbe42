package oracle

import (
	_ "embed"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
)

// settings make the server cheap, and keep it from doing anything by itself or by the real clock.
var settings = []string{
	"fsync=off", "full_page_writes=off", "wal_level=minimal", "max_wal_senders=0", "max_wal_size=64MB", "wal_init_zero=off",
	"shared_buffers=16MB", "max_connections=70", "dynamic_shared_memory_type=mmap",
	"autovacuum=off", "track_counts=off", "update_process_title=off", "max_logical_replication_workers=0", "checkpoint_timeout=1d",
	"jit=off", "max_parallel_workers_per_gather=0", "max_parallel_maintenance_workers=0", "synchronize_seqscans=off",
	"plan_cache_mode=force_generic_plan", // the first executions of a statement must not differ from later ones
	"deadlock_timeout=24d",               // the search chooses the victims
	lockStandIn + "=0", idleTxStandIn + "=0", "log_statement_sample_rate=0",
	"timezone=UTC", "log_min_messages=fatal", "log_min_error_statement=panic",
}

//go:embed shadows.sql
var shadows string

// server is the cluster of this program, with its databases.
type server struct {
	*cluster.Cluster

	// mu guards the server and all its machines.
	mu       sync.Mutex
	machines map[string]*machine // by their script
	builds   map[string]int      // by their key
	recent   []*machine          // those with connections, the one that was used last at the end
}

// theServer is shared by all tests of a program, because its start takes longer than a small search.
var theServer = sync.OnceValues(func() (*server, error) {
	c, err := cluster.Start(settings...)
	if err != nil {
		return nil, err
	}
	s := &server{Cluster: c, machines: map[string]*machine{}, builds: map[string]int{}}
	if err := s.exec("template1", shadows+"GRANT SET ON PARAMETER "+idleTxStandIn+", "+idleStandIn+" TO PUBLIC"); err != nil {
		c.Stop()
		return nil, fmt.Errorf("cannot prepare PostgreSQL (it needs its contrib modules, which can be a package of their own): %w", err)
	}
	return s, nil
})

func (s *server) exec(database, sql string) error {
	conn, err := s.Connect(database)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.Exec(sql)
	return err
}

// lock does not block, because a search would take that for a mutex of the service.
func (s *server) lock() {
	for !s.mu.TryLock() {
		runtime.Gosched()
	}
}

// use gives the server to a machine. No other may have open transactions, because transaction IDs and snapshots
// span all databases.
func (s *server) use(m *machine) error {
	const maxConnected = 3
	if len(s.recent) == 0 || s.recent[len(s.recent)-1] != m {
		s.quiesce()
		s.recent = append(slices.DeleteFunc(s.recent, func(other *machine) bool { return other == m }), m)
	}
	if len(s.recent) > maxConnected {
		s.recent[0].disconnect()
		s.recent = s.recent[1:]
	}
	return m.connect()
}

// quiesce ends all transactions.
func (s *server) quiesce() {
	if len(s.recent) > 0 {
		s.recent[len(s.recent)-1].endSessions()
	}
}
