package user

import (
	"context"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
)

type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

func TestSet(t *testing.T) {
	db := redisdb.New("redis")
	set := func(ctx context.Context, dial dialer) error {
		conn, err := dial(ctx, "tcp", "127.0.0.1:6379")
		if err != nil {
			return err
		}
		defer conn.Close()
		io.WriteString(conn, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n")
		_, err = io.ReadFull(conn, make([]byte, len("+OK\r\n")))
		return err
	}
	service.Check(t, service.Test[dialer]{
		New:    db.Dialer,
		Fakes:  []service.AnyFake{db},
		Jobs:   []service.Job[dialer]{{Name: "set", Do: set}},
		Faults: &service.Faults{Crashes: 1},
		Properties: []model.Property{model.AtEnd("it is set", func(v model.View) error {
			if got := db.Query(v, "GET", "k").String(); got != "v" {
				return fmt.Errorf("k is %q", got)
			}
			return nil
		})},
	})
}
