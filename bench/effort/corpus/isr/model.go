package isr

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Algorithm is the partition with its properties.
var Algorithm = &model.Algorithm{
	Name: "isr",
	Params: []model.Param{
		{Name: "producers", Default: 2, Min: 1, Max: 3, IsSize: true},
		{Name: "records", Doc: "of each producer", Default: 1, Min: 1, Max: 9, IsSize: true},
		{Name: "versions", Doc: "the partition epoch from which nobody is suspected", Default: 7, Min: 1, Max: 99, IsSize: true},
		{Name: "move", Doc: "1: replicas 1,2 are reassigned to 2,3", Max: 1},
		{Name: "mistake", Max: int(mistakeCount) - 1},
	},
	Make: func(c model.Config) model.System {
		cfg := Config{
			Replicas: Members{1, 2, 3}, MinISR: 1, Batch: 1,
			Records: c.Params["records"], MaxVersion: c.Params["versions"], Mistake: Mistake(c.Params["mistake"]),
		}
		if c.Params["move"] == 1 {
			cfg.Replicas, cfg.Target = Members{1, 2}, Members{2, 3}
		}
		var agents []model.Node
		for _, id := range model.IDs(brokerCount) {
			agents = append(agents, model.Named("broker", model.Of(brokerAgent{cfg, id})))
		}
		agents = append(agents, model.Named("controller", model.Of(controllerAgent{cfg})))
		for i := range c.Params["producers"] {
			agents = append(agents, model.Named("producer", model.Of(producerAgent{cfg, string(rune('a' + i))})))
		}
		return model.System{
			Agents:  agents,
			Network: model.Set,
			Restart: []ID{1, 2, 3, controllerID},
			Budgets: map[model.Budget]int{model.Restarts: 2},
			Bodies: []any{
				Heartbeat{}, Metadata{}, AlterISR{}, AlterRefused{}, Fetch{}, Fetched{}, Diverged{},
				Produce{}, Produced{}, NotLeader{},
			},
			Properties: []model.Property{
				model.Always("durable", durable),
				model.EachPair("stable reads", stableReads),
				model.EachChange("keeps committed", keepsCommitted),
				model.EachAgent("exactly once", exactlyOnce),
				model.EachPair("one leader", oneLeader),
				model.EachPair("logs match", logsMatch),
				model.EachAgent("sound metadata", soundMetadata),
				model.Sometimes("all acknowledged", allAcknowledged(cfg)),
				model.Eventually("writes end", allAcknowledged(cfg)),
				model.EventuallyAlways("moves end", isNotMoving),
				model.EventuallyAlways("all in sync", allInSync),
			},
		}
	},
}

// Safety names the properties for a check on a set.
var Safety = []string{
	"durable", "stable reads", "keeps committed", "exactly once", "one leader", "logs match", "sound metadata",
	"all acknowledged",
}

// durable requires each acknowledged record at its offset in the log of every member of the controller's ISR.
// It reads three roles, so it cannot be an AllAgents.
func durable(v model.View) error {
	isr := model.StateOf[Controller](v, controllerID).ISR
	logOf := func(id ID) Log { return model.StateOf[Broker](v, id).Log }
	for producer, p := range model.StatesOf[Producer](v) {
		if err := isDurable(producer, p, isr, logOf); err != nil {
			return err
		}
	}
	return nil
}

func isDurable(producer ID, p Producer, isr Members, logOf func(ID) Log) error {
	for i, offset := range p.Acked {
		for _, id := range isr {
			if log := logOf(id); log.Find(producer, i+1) != offset {
				return fmt.Errorf("%s%d is acknowledged at offset %d, but broker %d of the ISR %v has %v", p.Name, i+1, offset, id, isr, log)
			}
		}
	}
	return nil
}

// stableReads and keepsCommitted together require that what any broker has had below its HW never changes.
func stableReads(a ID, x Broker, b ID, y Broker) error {
	if n := min(x.HW, y.HW); !slices.Equal(x.Log[:n], y.Log[:n]) {
		return fmt.Errorf("broker %d has committed %v, and broker %d %v", a, x.Log[:x.HW], b, y.Log[:y.HW])
	}
	return nil
}

func keepsCommitted(id ID, before, after Broker) error {
	if !after.Meta.Replicas.Has(id) {
		return nil
	}
	if committed := before.Log[:before.HW]; len(after.Log) < len(committed) || !slices.Equal(after.Log[:len(committed)], committed) {
		return fmt.Errorf("broker %d had committed %v, and now has %v", id, committed, after.Log)
	}
	return nil
}

// exactlyOnce requires that a log has the records of each producer once, and in order.
func exactlyOnce(id ID, b Broker) error {
	last := map[ID]int{}
	for _, r := range b.Log {
		if r.Seq != last[r.Producer]+1 {
			return fmt.Errorf("broker %d has %v", id, b.Log)
		}
		last[r.Producer] = r.Seq
	}
	return nil
}

func oneLeader(a ID, x Broker, b ID, y Broker) error {
	if x.IsLeader() && y.IsLeader() && x.Meta.LeaderEpoch == y.Meta.LeaderEpoch {
		return fmt.Errorf("brokers %d and %d both lead epoch %d", a, b, x.Meta.LeaderEpoch)
	}
	return nil
}

// logsMatch requires that two logs with the same epoch at an offset are equal up to that offset.
func logsMatch(a ID, x Broker, b ID, y Broker) error {
	for i := range min(len(x.Log), len(y.Log)) {
		if x.Log[i].Epoch == y.Log[i].Epoch && !slices.Equal(x.Log[:i+1], y.Log[:i+1]) {
			return fmt.Errorf("broker %d has %v, and broker %d has %v", a, x.Log, b, y.Log)
		}
	}
	return nil
}

func soundMetadata(_ ID, c Controller) error {
	if len(c.ISR) == 0 || !c.Replicas.HasAll(c.ISR) || c.Leader != nobody && !c.ISR.Has(c.Leader) {
		return fmt.Errorf("the metadata is %+v", c.Partition)
	}
	return nil
}

func allAcknowledged(cfg Config) func(model.View) bool {
	return func(v model.View) bool {
		for _, p := range model.StatesOf[Producer](v) {
			if len(p.Acked) < cfg.Records {
				return false
			}
		}
		return true
	}
}

func isNotMoving(v model.View) bool {
	return len(model.StateOf[Controller](v, controllerID).Target) == 0
}

func allInSync(v model.View) bool {
	c := model.StateOf[Controller](v, controllerID)
	return c.ISR.HasAll(c.Replicas)
}
