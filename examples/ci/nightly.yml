# Searches for deep bugs each night, on four machines. Each has another seed, and so tries other runs.
# Copy it to .github/workflows/, and change the package. The flags apply to its cases with explorer.AimAtDeepBugs.
# It needs caulk as a tool:
#   go mod edit -tool github.com/caulk-go/caulk/cmd/caulk
#   go mod tidy
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  PACKAGE: ./protocol # it must use package scenario, or go test refuses the flags
  EFFORT: 200 # for each case and machine

jobs:
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        machine: [1, 2, 3, 4]
    env:
      SEED: ${{ github.run_number }}0${{ matrix.machine }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: |
          mkdir -p out
          export CAULK_SUMMARY="$GITHUB_STEP_SUMMARY"
          go test -count=1 -timeout 170m -artifacts -outputdir "$PWD/out" $PACKAGE -caulk.effort="$EFFORT" -caulk.seed="$SEED"
      - name: Write the index
        if: failure()
        run: go tool caulk show out
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: caulk-${{ matrix.machine }}
          path: out
