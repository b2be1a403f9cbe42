module github.com/caulk-go/caulk/bench/users

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/examples/etcdraft v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/examples/etcdraft/v36 v36.0.0
	github.com/google/pprof v0.0.0-20261213200306-ca7c90aa472b
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/emicklei/dot v1.11.3 // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	go.etcd.io/raft/v3 v3.6.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	google.golang.org/protobuf v1.33.0 // indirect
)

replace (
	github.com/caulk-go/caulk => ../..
	github.com/caulk-go/caulk/examples/etcdraft => ../../examples/etcdraft
	github.com/caulk-go/caulk/examples/etcdraft/v36 => ../../examples/etcdraft/v36
)
