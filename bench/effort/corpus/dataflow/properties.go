package dataflow

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// exactlyOnce checks the topic as a consumer sees it. The records of one source with the same word keep their order.
func exactlyOnce(v model.View) error {
	seen := map[record]bool{}
	for _, l := range model.StateOf[brokerState](v, brokerID).Topic {
		if seen[l.Record] {
			return fmt.Errorf("the record %+v is published twice", l.Record)
		}
		seen[l.Record] = true
		previous := record{l.Record.Source, l.Record.Offset - len(words)}
		if previous.Offset >= 0 && !seen[previous] {
			return fmt.Errorf("the record %+v is skipped", previous)
		}
	}
	return nil
}

func exactCounts(v model.View) error {
	seen := counts{}
	for _, l := range model.StateOf[brokerState](v, brokerID).Topic {
		word := l.Record.word()
		seen[word]++
		if l.Count != seen[word] {
			return fmt.Errorf("line %d for %q has the count %d", seen[word], word, l.Count)
		}
	}
	return nil
}

func filesExist(v model.View) error {
	latest := model.StateOf[coordinatorState](v, coordinatorID).Latest
	if _, ok := model.StateOf[storeState](v, storeID).read(latest.files(workerIDs...)); !ok {
		return fmt.Errorf("a file of checkpoint %d is missing", latest.ID)
	}
	return nil
}

func hasLaterOutput(v model.View) bool {
	for name, t := range model.StateOf[brokerState](v, brokerID).Transactions { //tidy:unordered Any match will do.
		if t.Status == published && name.Attempt > 1 {
			return true
		}
	}
	return false
}
