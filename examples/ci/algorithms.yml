# Runs the scenarios on every push, shows their verdicts in the summary, and uploads their pictures and pages with an index.html.
# Copy it to .github/workflows/. It needs caulk as a tool:
#   go mod edit -tool github.com/caulk-go/caulk/cmd/caulk
#   go mod tidy
name: algorithms

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: |
          mkdir -p out
          export CAULK_SUMMARY="$GITHUB_STEP_SUMMARY"
          go test -count=1 -artifacts -outputdir "$PWD/out" ./...
      - name: Write the index
        if: always()
        run: go tool caulk show out
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: caulk
          path: out
