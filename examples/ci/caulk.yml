# Explores the algorithm on every push. The job fails if a property is violated
# (exit status 1), the search cannot start (2), or it ended early (3).
# Copy it to .github/workflows/, and change the names of program and algorithm.
name: caulk

on: [push, pull_request]

permissions:
  actions: read # for the SARIF log, in a private repository
  contents: read
  security-events: write # for the SARIF log

jobs:
  explore:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: go build -o caulk ./cmd/lock
      - run: mkdir -p out
      - run: |
          ./caulk explore --algo lock --cover --max-time 10m \
            --html out/lock.html --dot out/lock.dot --svg out/lock.svg --json out/lock.json \
            --junit out/junit.xml --sarif out/lock.sarif \
            --markdown "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: caulk
          path: out
      - uses: github/codeql-action/upload-sarif@v4
        # A push of Dependabot has a read-only token, so its upload would fail. Its pull request can upload.
        if: always() && hashFiles('out/lock.sarif') != '' && (github.event_name != 'push' || github.actor != 'dependabot[bot]')
        with:
          sarif_file: out/lock.sarif
