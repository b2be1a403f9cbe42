// Package s3 checks a service that uses the AWS SDK, with gofakes3 on a trusted node.
package s3

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

var options = sim.Options{Isolate: true, Executions: 300}

func TestFixed(t *testing.T) {
	sim.Check(t, options, func(w *sim.World) { setup(w, archive.put) })
}

func TestBroken(t *testing.T) {
	r, err := sim.Explore(t, options, func(w *sim.World) { setup(w, archive.replace) })
	if err != nil || r.Property != "no write is lost" {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

func setup(w *sim.World, put func(a archive, key, value string) error) {
	sim.Start(w, 1, startS3).Nodes()[0].Trust()
	archives := sim.Start(w, 2, func(*sim.Node) (archive, error) { return archive{newClient()}, nil })
	workload.KV[archive]{Put: put, Get: archive.get}.AddTo(archives)
}

const bucket = "files"

func startS3(*sim.Node) (*s3mem.Backend, error) {
	backend := s3mem.New()
	if err := backend.CreateBucket(bucket); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", ":9000")
	if err != nil {
		return nil, err
	}
	go http.Serve(listener, gofakes3.New(backend).Server())
	return backend, nil
}

func newClient() *s3.Client {
	return s3.New(s3.Options{
		Region: "us-east-1", BaseEndpoint: aws.String("http://node1:9000"), UsePathStyle: true,
		Credentials: aws.AnonymousCredentials{},
		HTTPClient:  &http.Client{Timeout: time.Second},
		Retryer:     aws.NopRetryer{}, // the first attempt of an acknowledged put could arrive late, and undo a later put
	})
}

// archive is the code under test. It keeps documents in a bucket.
type archive struct{ client *s3.Client }

func (a archive) put(key, value string) error {
	_, err := a.client.PutObject(context.Background(), &s3.PutObjectInput{Bucket: aws.String(bucket), Key: &key, Body: strings.NewReader(value)})
	return err
}

// replace is broken: a fault after its first call leaves neither the old document nor the new one.
func (a archive) replace(key, value string) error {
	_, err := a.client.DeleteObject(context.Background(), &s3.DeleteObjectInput{Bucket: aws.String(bucket), Key: &key})
	if err != nil {
		return err
	}
	return a.put(key, value)
}

func (a archive) get(key string) (string, error) {
	object, err := a.client.GetObject(context.Background(), &s3.GetObjectInput{Bucket: aws.String(bucket), Key: &key})
	if _, isMissing := errors.AsType[*types.NoSuchKey](err); isMissing {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	defer object.Body.Close()
	value, err := io.ReadAll(object.Body)
	return string(value), err
}
