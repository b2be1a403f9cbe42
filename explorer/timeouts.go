package explorer

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// timeoutLimit returns Report.TimeoutLimit.
func (r *reporter) timeoutLimit(report *Report) *int {
	limit, limited := r.Sys.Model.Budgets[model.Timeouts]
	if !limited || !r.restsOnTimeouts(report) {
		return nil
	}
	return &limit
}

func (r *reporter) restsOnTimeouts(report *Report) bool {
	if worst := r.worst(); worst >= 0 {
		return r.RestsOnTimeouts(&r.Checker.Properties[worst])
	}
	return report.Complete && r.Found.Any(func(f *global.State) bool { return r.DisablesTimer(f, search.AnyTimer) })
}
