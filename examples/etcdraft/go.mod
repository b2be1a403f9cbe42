module github.com/caulk-go/caulk/examples/etcdraft

go 1.27.0

require github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e

require (
	github.com/emicklei/dot v1.11.3 // indirect
	golang.org/x/text v0.45.0 // indirect
)

// For work inside of caulk's repository: your own module needs no such line.
replace github.com/caulk-go/caulk => ../..
