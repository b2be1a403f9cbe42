// Package dials has a test that a user of b6f0cc2 can have, and that the release itself lacks.
package dials

import (
	"context"
	"net"
	"testing"

	"github.com/caulk-go/caulk/service"
)

// The service sends a counter by UDP, and waits for no answer.
func TestSendsMetrics(t *testing.T) {
	collector, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer collector.Close()
	rows := service.NewTable("rows", map[string]int{})
	service.Check(t, service.Test[net.Conn]{
		New: func(t testing.TB) net.Conn {
			conn, err := net.Dial("udp", collector.LocalAddr().String())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { conn.Close() })
			return conn
		},
		Fakes:  []service.AnyFake{rows},
		Faults: &service.Faults{Crashes: 1},
		Jobs: []service.Job[net.Conn]{{Name: "put", Do: func(ctx context.Context, conn net.Conn) error {
			conn.Write([]byte("puts:1|c"))
			return rows.Put(ctx, "k", 1)
		}}},
	})
}
