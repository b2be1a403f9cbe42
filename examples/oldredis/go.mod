module github.com/caulk-go/caulk/examples/oldredis

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/service/redisdb v0.0.0-20270104061820-759d65e1378e
	github.com/go-redis/redis/v8 v8.11.5
	github.com/redis/go-redis/v9 v9.0.2
)

require (
	github.com/alicebob/miniredis/v2 v2.41.0 // indirect
	github.com/cespare/xxhash/v2 v2.2.0 // indirect
	github.com/dgryski/go-rendezvous v0.0.0-20200823014737-9f7001d12a5f // indirect
	github.com/yuin/gopher-lua v1.1.2 // indirect
	golang.org/x/text v0.45.0 // indirect
)

// For work inside of caulk's repository: your own module needs no such lines.
replace (
	github.com/caulk-go/caulk => ../..
	github.com/caulk-go/caulk/service/redisdb => ../../service/redisdb
)
