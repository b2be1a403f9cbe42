module github.com/caulk-go/caulk/bench/effort/corpus

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/bench/users v0.0.0-20270104061820-759d65e1378e
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/emicklei/dot v1.11.3 // indirect
	golang.org/x/text v0.45.0 // indirect
)

replace (
	github.com/caulk-go/caulk => ../../..
	github.com/caulk-go/caulk/bench/users => ../../users
	github.com/caulk-go/caulk/examples/etcdraft => ../../../examples/etcdraft
	github.com/caulk-go/caulk/examples/etcdraft/v36 => ../../../examples/etcdraft/v36
)
