module github.com/caulk-go/caulk/examples/etcdraft/v35

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/examples/etcdraft v0.0.0-20270104061820-759d65e1378e
	go.etcd.io/etcd/raft/v3 v3.5.36
)

require (
	github.com/emicklei/dot v1.11.3 // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	golang.org/x/text v0.45.0 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)

// For work inside of caulk's repository: your own module needs no such lines.
replace (
	github.com/caulk-go/caulk => ../../..
	github.com/caulk-go/caulk/examples/etcdraft => ..
)
