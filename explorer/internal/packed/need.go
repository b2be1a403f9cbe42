package packed

import "github.com/caulk-go/caulk/explorer/internal/global"

// NeedUpdate estimates the memory that Update needs, in bytes.
func (r *Relation[K]) NeedUpdate() (need int64) {
	var k K
	for s := range r.stale {
		known := &r.sys.Agents[s.agent].States[s.state]
		need += rowBytes(len(k), 1, known.Receptions()+len(known.Own))
	}
	return need + rowBytes(len(k), r.sys.Results-r.results, 0) // each result can have led to a new local state
}

// NeedNew estimates the memory of a new relation, in bytes, for keys with this number of words.
func NeedNew(sys global.System, words int) int64 {
	states := 0
	for a := range sys.Agents {
		states += len(sys.Agents[a].States)
	}
	return rowBytes(words, states, sys.Results)
}

// rowBytes estimates the memory of rows, in bytes.
func rowBytes(words, rows, effects int) int64 {
	return int64(rows)*int64(16*words+160) + int64(effects)*int64(24*words+64)
}
