module github.com/caulk-go/caulk/service/redisdb

go 1.27.0

require (
	github.com/alicebob/miniredis/v2 v2.41.0
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/yuin/gopher-lua v1.1.2
)

require golang.org/x/text v0.45.0 // indirect

// For work inside of caulk's repository: your own module needs no such line.
replace github.com/caulk-go/caulk => ../..
