package service_test

import (
	"bytes"
	"context"
	"io"
	"testing"

	"github.com/caulk-go/caulk/service"
)

func TestUntilWrite(t *testing.T) {
	closed := make(chan struct{})
	conn := service.NewConn(func(ctx context.Context, in, out *bytes.Buffer) error {
		out.ReadFrom(in)
		<-service.UntilWrite(ctx).Done()
		return nil
	}, func() { close(closed) })
	for _, request := range []string{"a", "b"} {
		io.WriteString(conn, request)
		reply := make([]byte, 1)
		if _, err := conn.Read(reply); err != nil || string(reply) != request {
			t.Fatalf("the reply to %s is %q: %v", request, reply, err)
		}
	}
	conn.Close()
	<-closed
}
