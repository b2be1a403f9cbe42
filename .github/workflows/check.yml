name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 70 # .ci/run may take 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
          cache-dependency-path: |
            go.sum
            tools/go.sum
      - run: .ci/run
      - run: make diagrams
      - uses: actions/upload-artifact@v7
        with:
          name: diagrams
          path: diagrams
          if-no-files-found: error
      - run: make site pages && mv pages site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site

  # The Makefile names the newest release of Go, and the go command downloads it.
  newgo:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
          cache: false # it would be that of the other release
      - run: make newgo

  # The site of the manual, once the repository's settings have it published by GitHub Actions.
  pages:
    if: github.event_name == 'push' && github.event.repository.has_pages
    needs: check
    concurrency: # GitHub refuses a deployment while another one runs
      group: pages
      cancel-in-progress: false
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
