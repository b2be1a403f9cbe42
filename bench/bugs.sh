#!/usr/bin/env bash
# Measures how much counted work the search of a service or a cluster needs to find known bugs, with an effort of 1:
#
#	bench/bugs.sh [GROUP...]
#
# It fails if a bug is found less often than bench/bugs.txt demands. SEEDS is the number of seeds; with another number than the
# default of 5, nothing is demanded. If KEEP names a folder, the test binaries and the single results stay there, and a later run
# uses the binaries again.
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -gt 0 ] || set -- planted incidents controlled workers asynq river twins stores smallraft hraft etcd350 etcd nats
usual_seeds=5
seeds=${SEEDS:-$usual_seeds}
dir=${KEEP:-$(mktemp -d)}
[ -n "${KEEP:-}" ] || trap 'rm -rf "$dir"' EXIT

# describe sets the package of a group, the command that builds its tests, and the pattern of those with a bug.
describe() {
	build="go test"
	skip='^$'
	effort=15000000
	case $1 in
	planted)
		package=service/internal/testonly/cases
		run='SlowCallOutlasts|RetriesRaceAfterTwoFaults|ThirdDeliveryRaces|RareCallIsATarget|HoldEndsInTheWork|TargetHasLongOutage'
		run+='|NarrowWindow|TwoAnswersTogether|RareStatusBesideTime|ReadingsOfTheClockDiffer/broken|SamplesGiveLoopsMoreTurns//broken'
		;;
	incidents) package=examples/incidents run=/broken skip='Heartbeats|WorkerKeepsItsClient|SharedField' ;;
	controlled) package=examples/incidents run='(Tags|Quotas)/broken' build="go run ./cmd/caulk check" ;;
	workers) package=examples/incidents/workers run=Broken skip=Turns ;;
	asynq) package=examples/clients/redis run=AsynqServer/broken build="go run ./cmd/caulk check" ;;
	river) package=examples/clients/postgres/worker run=RiverWorker/broken build="go run ./cmd/caulk check" ;;
	twins) cluster twins /broken ;;
	smallraft) cluster smallraft PlantedBugs ;;
	hraft) cluster hraft '(LostLeader|DifferentCommands)$' ;;
	etcd) cluster etcd 'UndoneRename$' ;;
	etcd350) cluster etcd350 Member ;;
	stores) cluster stores 'CreatedInPlace|BoltWithoutSync|WALInPowerFailures|WALOnAFullDisk' ;;
	nats) cluster nats DefaultSync ;;
	*)
		echo "there is no group $1" >&2
		exit 2
		;;
	esac
}

# cluster describes a group in examples/clusters.
cluster() {
	package=examples/clusters/$1 run=$2 build="go run ./cmd/caulk check" effort=110000000
}

# measure runs a group with each seed. A test fails if it misses its bug, which is a result like any other. The seeds are ten apart,
# because some tests add small numbers to theirs.
measure() {
	for ((i = 0; i < seeds; i++)); do
		(cd "$package" && CAULK_WORK="$dir/$1.work" "$dir/$1.test" -test.run "$run" -test.skip "$skip" -test.timeout 1h \
			-caulk.effort=1 -caulk.seed=$((10 * i))) >>"$dir/$1.log" 2>&1 || true
	done
}

# summarize prints the geometric mean of the work for each test and for the group, in thousands. A miss counts as the whole effort.
summarize() {
	awk -v group="$1" -v effort="$effort" '
		function add(name) {
			runs[name]++
			found[name] += $2 == "violated"
			sum[name] += log($2 == "violated" ? $3 : effort)
		}
		function show(name) { printf "%-36s found %3d of %3d, work %6.0f\n", name, found[name], runs[name], exp(sum[name] / runs[name]) / 1000 }
		!($1 in runs) { names[++n] = $1 }
		{ add($1); add(group) }
		END { for (i = 1; i <= n; i++) show(names[i]); show(group) }' "$dir/$1.work"
}

# judge compares the finds of a group with their minimums. A test that no longer runs has no finds.
judge() {
	awk -v group="$1" '
		function complain(name, text) {
			print group, name, text
			failed = 1
		}
		FILENAME == ARGV[1] && $1 == group { least[$2] = $3 }
		FILENAME == ARGV[2] { found[$1] += $2 == "violated" }
		END {
			for (name in found) if (!(name in least)) complain(name, "has no minimum in bench/bugs.txt")
			for (name in least) if (found[name] < least[name]) complain(name, "is found " found[name] + 0 " times, and its minimum is " least[name])
			exit failed
		}' bench/bugs.txt "$dir/$1.work" >&2
}

status=0
for group; do
	describe "$group"
	[ -x "$dir/$group.test" ] || $build -C "$package" -vet=off -c -o "$dir/$group.test" .
	rm -f "$dir/$group.work" "$dir/$group.log"
	TIMEFORMAT="$group: %U s user, %S s system"
	time measure "$group"
	[ -s "$dir/$group.work" ] || { cat "$dir/$group.log" >&2; exit 1; }
	summarize "$group"
	if [ "$seeds" -eq "$usual_seeds" ]; then
		judge "$group" || status=1
	fi
done
exit "$status"
