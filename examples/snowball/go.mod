module github.com/caulk-go/caulk/examples/snowball

go 1.27.0

require (
	github.com/ava-labs/avalanchego v1.14.2
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
)

require (
	github.com/emicklei/dot v1.11.3 // indirect
	github.com/google/renameio/v2 v2.0.0 // indirect
	github.com/gorilla/rpc v1.2.0 // indirect
	github.com/mr-tron/base58 v1.2.0 // indirect
	golang.org/x/crypto v0.61.0 // indirect
	golang.org/x/exp v0.0.0-20241215155358-4a5509556b9e // indirect
	golang.org/x/text v0.45.0 // indirect
	gonum.org/v1/gonum v0.16.0 // indirect
)

// For work inside of caulk's repository: your own module needs no such line.
replace github.com/caulk-go/caulk => ../..
