// Package grpctls checks a gRPC service and its client, with TLS.
package grpctls

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/caulk-go/caulk/sim"
)

func TestClientReconnects(t *testing.T) {
	certificate, roots := selfSigned("node1")
	sim.Check(t, sim.Options{Executions: 1000}, func(w *sim.World) {
		w.Node(func(*sim.Node) {
			server := grpc.NewServer(grpc.Creds(credentials.NewServerTLSFromCert(&certificate)))
			grpc_health_v1.RegisterHealthServer(server, health.NewServer())
			go server.Serve(must(net.Listen("tcp", ":443")))
		})
		var client grpc_health_v1.HealthClient
		w.Node(func(*sim.Node) {
			conn := must(grpc.NewClient("node1:443", grpc.WithTransportCredentials(credentials.NewClientTLSFromCert(roots, ""))))
			conn.Connect()
			client = grpc_health_v1.NewHealthClient(conn)
		})
		call := func() error {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_, err := client.Check(ctx, new(grpc_health_v1.HealthCheckRequest))
			return err
		}
		fails := w.Sometimes("a call fails")
		w.Action("call", 20, func(n *sim.Node, _ int) {
			if n.ID == 2 && call() != nil {
				fails()
			}
		})
		w.Eventually("a call succeeds", call)
	})
}

func selfSigned(host string) (tls.Certificate, *x509.CertPool) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: []string{host}, NotAfter: time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)}
	der := must(x509.CreateCertificate(rand.Reader, template, template, public, private))
	roots := x509.NewCertPool()
	roots.AddCert(must(x509.ParseCertificate(der)))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, roots
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
