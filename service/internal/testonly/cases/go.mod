module github.com/caulk-go/caulk/service/internal/testonly/cases

go 1.27.0

require (
	github.com/anishathalye/porcupine v1.3.1
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/cenkalti/backoff/v4 v4.3.0
	github.com/google/go-cmp v0.7.0
	github.com/google/uuid v1.6.0
	github.com/shopspring/decimal v1.6.0
	golang.org/x/sync v0.25.0
	google.golang.org/protobuf v1.36.12
)

require golang.org/x/text v0.45.0 // indirect

replace github.com/caulk-go/caulk => ../../../..
