name: nightly

# Each night, on request, and before a release, which is prepared on a branch such as release/v0.3.0.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  push:
    branches: ["release/**"]

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(make parts)" >> "$GITHUB_OUTPUT"

  nightly:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 130
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make released and make installable take commits from the history
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/go.sum"
      - run: .ci/install
      - run: .ci/step make ${{ matrix.part }}
        env:
          GOTOOLCHAIN: auto # setup-go forbids downloads, but some examples require a later patch of Go
