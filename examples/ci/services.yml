# Checks services and clusters on every push, and with more effort each night.
# Copy it to .github/workflows/, and change the packages. It needs caulk as a tool:
#   go mod edit -tool github.com/caulk-go/caulk/cmd/caulk
#   go mod tidy
name: caulk

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

env:
  SERVICES: ./payment/... # for go test
  CLUSTERS: ./store/... # for caulk check: clusters, and services with races
  EFFORT: ${{ github.event_name == 'schedule' && 20 || 0 }} # 0: each test's own
  SEED: ${{ github.event_name == 'schedule' && github.run_number || 0 }}

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        id: go
        with:
          go-version-file: go.mod
          cache: false
      - uses: actions/cache@v6
        with:
          # The overlay of caulk check, what was compiled with it, and the modules.
          path: |
            ~/.cache/caulk
            ~/.cache/go-build
            ~/go/pkg/mod
          key: caulk-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum') }}
      - name: PostgreSQL, for pgdb
        run: sudo apt-get update && sudo apt-get install -y postgresql
      - name: services
        run: |
          mkdir -p out
          export CAULK_SUMMARY="$GITHUB_STEP_SUMMARY"
          go test -count=1 -timeout 0 -artifacts -outputdir "$PWD/out" $SERVICES -caulk.effort="$EFFORT" -caulk.seed="$SEED"
      - name: clusters
        if: ${{ !cancelled() }}
        run: |
          mkdir -p out
          export CAULK_SUMMARY="$GITHUB_STEP_SUMMARY"
          go tool caulk check -count=1 -timeout 0 -artifacts -outputdir "$PWD/out" $CLUSTERS -caulk.effort="$EFFORT" -caulk.seed="$SEED"
      - name: Write the index
        if: failure() || cancelled() # a job that reaches its limit is cancelled
        run: go tool caulk show out
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: caulk-paths
          path: out
