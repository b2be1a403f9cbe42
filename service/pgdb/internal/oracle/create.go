package oracle

import (
	"fmt"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/caulk-go/caulk/service/pgdb/internal/relay"
	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

// New returns an oracle for the database that a script creates. It starts the server if necessary.
func New(script string) (*Oracle, error) {
	return withServer(func(s *server) (m *machine, err error) {
		if s.machines[script] != nil {
			return s.machines[script], nil
		}
		m, err = s.newMachine(script, func(_ string, conn *cluster.Conn) error { return runScript(conn, script) })
		s.machines[script] = m
		return m, err
	})
}

// Build is New for a function that fills the database at a URL. It must not use any oracle. The name of the database follows
// from the key, and from how often that has been used.
func Build(key string, setup func(url string) error) (*Oracle, error) {
	return withServer(func(s *server) (*machine, error) {
		s.builds[key]++
		return s.newMachine(fmt.Sprint(key, "\x00", s.builds[key]), func(database string, conn *cluster.Conn) error {
			target := relay.Target{Socket: s.Socket(), User: cluster.User, Database: database, Rewrite: sqltext.CallTimeKeywords}
			if err := target.Run(setup); err != nil {
				return err
			}
			// What the function has left open must not hold locks.
			_, err := conn.Exec("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
			return err
		})
	})
}

func withServer(find func(*server) (*machine, error)) (*Oracle, error) {
	s, err := theServer()
	if err != nil {
		return nil, err
	}
	s.lock()
	defer s.mu.Unlock()
	m, err := find(s)
	if err != nil {
		return nil, err
	}
	return newOracle(m, !m.usesXIDs), nil
}

// newMachine creates a database, and lets a function fill it. A service can read its name, so that depends only on the key.
func (s *server) newMachine(key string, fill func(database string, conn *cluster.Conn) error) (*machine, error) {
	m := &machine{server: s, name: fmt.Sprintf("db_%.6x", digestOf(key))}
	s.quiesce()
	if err := s.exec("postgres", "DROP DATABASE IF EXISTS "+m.name+" (FORCE)"); err != nil { // the script has failed before
		return nil, err
	}
	if err := s.exec("postgres", "CREATE DATABASE "+m.name+" STRATEGY file_copy"); err != nil {
		return nil, err
	}
	if err := m.create(fill); err != nil {
		return nil, err
	}
	return m, nil
}
