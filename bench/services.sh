#!/usr/bin/env bash
# Measures the check of services, each case in its own process: bench/services.sh [CASE...]
set -euo pipefail
cd "$(dirname "$0")"
[ $# -gt 0 ] || set -- payment-w3-f22 twelve-w2-f11 mutex3-w2-f11 thirty-w3-f11 bug-w2-f11 closure-w2-f11 deadline-w2-f11 stamped-w2-f11
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
go test -c -o "$dir/test" ./services
TIMEFORMAT='%U s user, %S s system'
for name; do
	{ time CAULK_LONG=1 "$dir/test" -large -test.v -test.timeout 5m -test.run "TestScale/^$name\$" >"$dir/output" || true; } 2>"$dir/time"
	result=$(grep -oE '[a-z]+, [0-9]+ states, [0-9]+ MB' "$dir/output") || { cat "$dir/output" >&2; exit 1; }
	printf '%-16s %s, %s\n' "$name" "$result" "$(cat "$dir/time")"
done
