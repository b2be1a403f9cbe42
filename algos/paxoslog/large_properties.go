package paxoslog

import (
	"fmt"
	"maps"

	"github.com/caulk-go/caulk/model"
)

// largeProperties returns the properties of the servers of a cluster in which some are large.
func largeProperties() []model.Property {
	log := ofAnyServers("one log", haveOneLog)
	log.Doc = oneLog().Doc
	store := ofAnyServers("one store", haveOneStore)
	store.Doc = "two servers that have applied the same slots have the same store"
	return []model.Property{log, store}
}

// ofAnyServers is model.EachPair for plain and large servers.
func ofAnyServers(name string, check func(i model.ID, a Server, j model.ID, b Server) error) model.Property {
	return model.Always(name, func(v model.View) error {
		all := serversOf(v)
		for i, a := range all {
			for _, b := range all[i+1:] {
				if err := check(a.Self, a, b.Self, b); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// serversOf returns the states of the plain and the large servers.
func serversOf(v model.View) (all []Server) {
	for _, id := range model.IDs(servers) {
		switch s := v.State(id).(type) {
		case Server:
			all = append(all, s)
		case largeServer:
			all = append(all, s.whole())
		}
	}
	return all
}

// whole returns the state as a plain server would have it.
func (s largeServer) whole() Server {
	p := s.plain(nil)
	p.Store = s.Store.whole()
	return p
}

func haveOneStore(i model.ID, a Server, j model.ID, b Server) error {
	if a.Store.Applied != b.Store.Applied {
		return nil
	}
	if !maps.Equal(a.Store.Values, b.Store.Values) || !maps.Equal(a.Store.withoutDigests(), b.Store.withoutDigests()) {
		return fmt.Errorf("servers %d and %d have different stores after %d slots", i, j, a.Store.Applied)
	}
	return nil
}

// withoutDigests returns the responses, without the entries that only strict and large servers write.
func (s Store) withoutDigests() map[model.ID]Response {
	responses := maps.Clone(s.Responses)
	maps.DeleteFunc(responses, func(client model.ID, _ Response) bool { return client < 0 })
	return responses
}
