package locktxn

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

func properties() []model.Property {
	return []model.Property{
		model.Always("atomic commit", atomicCommit),
		model.EachAgent("no lost update", noLostUpdate),
		model.Always("snapshot reads", snapshotReads),
		model.Always("true outcomes", trueOutcomes),
		model.Sometimes("a write is read", writeIsRead),
	}
}

// history returns what became of all locks. The records of each key are in order, newest first.
func history(v model.View) (all []Record) {
	for _, s := range model.StatesOf[Store](v) {
		all = append(all, s.History...)
	}
	return all
}

func transactions(v model.View) (all []Txn) {
	for _, c := range model.StatesOf[Client](v) {
		all = append(append(all, c.Finished...), c.Txn)
	}
	return all
}

func atomicCommit(v model.View) error {
	all := history(v)
	for i, a := range all {
		for _, b := range all[:i] {
			if a.Start == b.Start && a.At != b.At {
				return fmt.Errorf("transaction %d has a %s of %v at %d, but a %s of %v at %d", a.Start, a.Op, a.Key, a.At, b.Op, b.Key, b.At)
			}
		}
	}
	return nil
}

func noLostUpdate(_ model.ID, s Store) error {
	for i, older := range s.History {
		for _, newer := range s.History[:i] {
			if older.Key == newer.Key && older.Op != rollback && newer.Op != rollback && newer.Start < older.At {
				return fmt.Errorf("the concurrent transactions %d and %d have both committed %v", older.Start, newer.Start, older.Key)
			}
		}
	}
	return nil
}

func snapshotReads(v model.View) error {
	all := history(v)
	for _, t := range transactions(v) {
		for _, k := range keys {
			got, ok := t.Reads[k]
			if want := valueAt(all, k, t.Start); ok && got != want {
				return fmt.Errorf("transaction %d has read %v=%d, but its snapshot has %d", t.Start, k, got, want)
			}
		}
	}
	return nil
}

func trueOutcomes(v model.View) error {
	all := history(v)
	for _, t := range transactions(v) {
		hasCommitted := slices.ContainsFunc(all, func(r Record) bool { return r.Start == t.Start && r.Op != rollback })
		if t.Phase == aborted && hasCommitted || t.Phase == committed && len(t.writes()) > 0 && !hasCommitted {
			return fmt.Errorf("transaction %d is reported as %s, but the stores disagree", t.Start, t.Phase)
		}
	}
	return nil
}

func writeIsRead(v model.View) bool {
	return slices.ContainsFunc(transactions(v), func(t Txn) bool {
		return slices.ContainsFunc(keys, func(k Key) bool { return t.Reads[k] > loadedAt })
	})
}
