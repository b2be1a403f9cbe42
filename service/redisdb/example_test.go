package redisdb_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
)

// dialer is what go-redis takes in Options.Dialer. This example speaks the protocol itself.
type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// sell is the code under test.
func sell(ctx context.Context, dial dialer) error {
	conn, err := dial(ctx, "tcp", "redis:6379")
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "*2\r\n$4\r\nDECR\r\n$5\r\nstock\r\n"); err != nil {
		return err
	}
	_, err = bufio.NewReader(conn).ReadString('\n')
	return err
}

func testSales(t *testing.T) {
	db := redisdb.New("redis", "SET stock 5")
	service.Check(t, service.Test[dialer]{
		New:    func(t testing.TB) dialer { return db.Dialer(t) },
		Fakes:  []service.AnyFake{db},
		Jobs:   []service.Job[dialer]{{Name: "sell", Times: 2, Do: sell}},
		Faults: &service.Faults{}, // after a crash, a sale would count twice
		Properties: []model.Property{model.AtEnd("both sales count", func(v model.View) error {
			if n := db.Query(v, "GET", "stock").Int(); n != 3 {
				return fmt.Errorf("the stock is %d", n)
			}
			return nil
		})},
	})
}

// In your own package, call the function TestSales.
func Example() { _ = testSales }
