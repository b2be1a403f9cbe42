module github.com/caulk-go/caulk/service/pgdb

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/jackc/pgx/v5 v5.14.1
	golang.org/x/sys v0.51.0
)

require (
	github.com/jackc/pgpassfile v1.0.0 // indirect
	github.com/jackc/pgservicefile v0.0.0-20240606120523-5a60cdf6a761 // indirect
	github.com/jackc/puddle/v2 v2.2.4 // indirect
	golang.org/x/sync v0.25.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)

// For work inside of caulk's repository: your own module needs no such line.
replace github.com/caulk-go/caulk => ../..
