package oracle

// firstUserOID is the lowest OID of an object that initdb has not created.
const firstUserOID = 16384

// AskCatalog returns the result of a query that reads only the catalog, for a connection without a session. The schema never
// changes, so the result is the same in every state. It reports false for any other statement, and for one that fails.
//
// The text must ask about the schema, and reach neither a volatile function nor code of the script, which could hide a read
// in a subtransaction. Then the server decides: a transaction keeps a lock on each table and sequence that it has read. If the
// query reads none in the initial state, it has no way to notice another state.
func (o *Oracle) AskCatalog(settings Settings, s Statement) (Result, bool) {
	if !o.Analyze(s.SQL).canBeConstant {
		return Result{}, false
	}
	t, err := o.Step(o.start, 0, Event{Settings: settings, Begin: "BEGIN", Statement: s})
	if err != nil || t.Result.Code != "" || t.usesData {
		return Result{}, false
	}
	return t.Result, true
}

// Repeat returns the result of a definition that leaves the schema as it is, such as CREATE TABLE IF NOT EXISTS, for a session
// that has changed no setting. It reports false for any other statement, and for one that fails. See report_ddl in shadows.sql.
func (o *Oracle) Repeat(settings Settings, s Statement) (Result, bool) {
	if !o.Analyze(s.SQL).defines {
		return Result{}, false
	}
	t, err := o.Step(o.start, 0, Event{Settings: settings, Begin: "BEGIN", Statement: s, isDryRun: true})
	if err != nil || t.Result.Code != "" {
		return Result{}, false
	}
	return t.Result, true
}
