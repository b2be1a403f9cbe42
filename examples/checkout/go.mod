module github.com/caulk-go/caulk/examples/checkout

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/service/pgdb v0.0.0-20270104061820-759d65e1378e
	github.com/caulk-go/caulk/service/redisdb v0.0.0-20270104061820-759d65e1378e
	github.com/jackc/pgx/v5 v5.14.1
	github.com/redis/go-redis/v9 v9.24.1
)

require (
	github.com/alicebob/miniredis/v2 v2.41.0 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/jackc/pgpassfile v1.0.0 // indirect
	github.com/jackc/pgservicefile v0.0.0-20240606120523-5a60cdf6a761 // indirect
	github.com/jackc/puddle/v2 v2.2.4 // indirect
	github.com/yuin/gopher-lua v1.1.2 // indirect
	go.uber.org/atomic v1.12.0 // indirect
	golang.org/x/sync v0.25.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)

// For work inside of caulk's repository: your own module needs no such lines.
replace (
	github.com/caulk-go/caulk => ../..
	github.com/caulk-go/caulk/service/pgdb => ../../service/pgdb
	github.com/caulk-go/caulk/service/redisdb => ../../service/redisdb
)
