package oracle

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Settings are the parameters of a startup message: names and values, each ended by a zero byte. A backend gets them in the
// same way, so the server itself interprets "options", and RESET returns to them.
type Settings string

// SettingsOf returns the parameters that matter. There is only one database, and an unknown user is the superuser.
func (o *Oracle) SettingsOf(parameters map[string]string) Settings {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		value := parameters[name]
		isDefault := name == "database" || name == "user" && (value == cluster.User || !slices.Contains(o.logins, value))
		if !isDefault {
			b.WriteString(name + "\x00" + value + "\x00")
		}
	}
	return Settings(b.String())
}

func (s Settings) parameters(database string) map[string]string {
	parameters := map[string]string{"user": cluster.User, "database": database}
	words := strings.Split(string(s), "\x00")
	for i := 0; i+1 < len(words); i += 2 {
		parameters[words[i]] = words[i+1]
	}
	return parameters
}

// greeting is how the server answers a startup message.
type greeting struct {
	reports   []pgproto3.ParameterStatus
	rejection *pgconn.PgError // or nil
	refusal   error           // why no statement with these settings can be checked
}

// Greet returns the settings that the server reports to a new connection. If it rejects that, the error is a *pgconn.PgError.
func (o *Oracle) Greet(s Settings) ([]pgproto3.ParameterStatus, error) {
	o.server.lock()
	defer o.server.mu.Unlock()
	g, err := o.greet(s)
	if err != nil {
		return nil, err
	}
	if g.rejection != nil {
		return nil, g.rejection
	}
	return g.reports, nil
}

func (m *machine) greet(s Settings) (*greeting, error) {
	if g := m.greetings[s]; g != nil {
		return g, nil
	}
	if err := m.server.use(m); err != nil {
		return nil, err
	}
	b, err := m.spares.take(m, s)
	if rejection, ok := errors.AsType[*pgconn.PgError](err); ok {
		m.greetings[s] = &greeting{rejection: rejection}
		return m.greetings[s], nil
	}
	if err != nil {
		return nil, err
	}
	rows, err := b.Exec("SELECT name, setting FROM pg_settings WHERE source IN ('client', 'user', 'database user')")
	if err != nil {
		b.Close()
		return nil, err
	}
	m.spares.add(b)
	g := &greeting{reports: b.Greeting}
	for _, row := range rows {
		g.refusal = cmp.Or(g.refusal, checkSetting(row[0], row[1]))
	}
	m.greetings[s] = g
	return g, nil
}

// spares are backends without a slot, the oldest first. Jobs and properties differ in their settings, and connecting is slow.
type spares []*backend

// take removes a backend with some settings, or connects.
func (all *spares) take(m *machine, s Settings) (*backend, error) {
	if i := slices.IndexFunc(*all, func(b *backend) bool { return b.settings == s }); i >= 0 {
		b := (*all)[i]
		*all = slices.Delete(*all, i, i+1)
		return b, nil
	}
	conn, err := m.server.ConnectWith(s.parameters(m.name))
	if err != nil {
		return nil, err
	}
	return &backend{Conn: conn, settings: s, status: Idle}, nil
}

// add keeps a backend whose session has ended. It can be nil.
func (all *spares) add(b *backend) {
	const most = 6
	if b != nil {
		*all = append(*all, b)
	}
	if len(*all) > most {
		(*all)[0].Close()
		*all = (*all)[1:]
	}
}

func (all *spares) close() {
	for _, b := range *all {
		b.Close()
	}
	*all = nil
}
