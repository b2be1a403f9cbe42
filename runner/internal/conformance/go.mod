module github.com/caulk-go/caulk/runner/internal/conformance

go 1.27.0

require github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e

require (
	github.com/emicklei/dot v1.11.3 // indirect
	github.com/google/go-cmp v0.7.0 // indirect
	go.etcd.io/bbolt v1.5.1 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	golang.org/x/time v0.16.0 // indirect
)

replace github.com/caulk-go/caulk => ../../..
