#!/usr/bin/env bash
# Measures searches of models like those that users write, beside those of an earlier commit.
#
#   bench/users.sh                        beside the last release: some minutes
#   BEFORE=main bench/users.sh -run txn   beside another commit
#   bench/users.sh -h                     what else can be set
set -euo pipefail
cd "$(dirname "$0")/.."

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

# The earlier commit gets today's models.
mkdir -p "$dir/source"
last=$(cat tools/release/gate/testdata/releases/*/interface/commit.txt)
git archive "${BEFORE:-$last}" | tar -x -C "$dir/source"
rm -rf "$dir/source/bench/users"
cp -R bench/users "$dir/source/bench/"

go -C "$dir/source/bench/users" build -mod=mod -o "$dir/before" .
go -C bench/users build -o "$dir/now" .
"$dir/now" -before "$dir/before" "$@"
