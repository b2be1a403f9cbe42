# Runs the scenarios on every push, and uploads their reports, pages and diagrams.
# Copy it to .github/workflows/.
name: algorithms

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: mkdir -p out && go test -artifacts -outputdir "$PWD/out" ./...
      - name: Render the diagrams
        if: always()
        run: |
          sudo apt-get update && sudo apt-get install -y graphviz
          find out -name '*.dot' -exec dot -Tsvg -O {} +
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: caulk
          path: out
