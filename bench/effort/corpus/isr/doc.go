// Package isr is one partition of a replicated log with an in-sync replica set (ISR), in the style of Kafka. It has a
// controller, three brokers and some producers. The design and its mistakes were written before the first search.
//
// The controller keeps the metadata on disk. It fences a broker whose session expires: the broker leaves the ISR unless it
// is the last member, and if it led, the first unfenced member leads a new epoch. A heartbeat unfences a broker. A leader
// that has restarted gets a new epoch, because it has forgotten what it had proposed. AlterISR is a compare-and-set on the
// leader epoch and the partition epoch. A refusal raises the partition epoch, so that no copy of the request can succeed
// later. A reassignment first adds the new replicas, and ends when all of its target are in the ISR.
//
// A broker has its log on disk, and its high watermark (HW) in memory. The HW of a leader is the smallest end of a log
// in the ISR and in any proposed ISR. The leader answers a producer when the HW has passed the record. It proposes to add
// a follower that has reached both the HW and the start of the epoch, and to remove one that lags. A follower fetches with
// the end and the last epoch of its log, and truncates the log if it is no prefix of the leader's.
//
// A producer has one record in flight. After a pause, it tries the broker that a refusal has named, or else the next one.
//
// The network loses, reorders and duplicates messages. Timeouts serve progress only, and never safety.
package isr
