// Package upgrades models five public reports of failed upgrades, and checks them with
// scenario.Rolling. In each model, both versions hold alone, the upgrade from one to the other
// violates a property, and the upgrade with a fix holds.
//
// The package contains only tests, with one file for each report:
//
//   - revoke_test.go: two versions of etcd apply one log entry differently.
//   - learners_test.go: etcd begins to read a store that the older version has left out of date.
//   - locks_test.go: two versions of Scylla Operator elect their leader with different locks.
//   - digests_test.go: two upgraded nodes of ScyllaDB discard a digest that an old node needs.
//   - ordinals_test.go: Zeebe removes a constant whose number is still on disk.
//
// Package shardid has a sixth, in which old nodes skip an optional field.
//
// The models were written with the causes known, and run no code of these systems. To see the path
// to each violation, run:
//
//	go test -v ./examples/upgrades
package upgrades
