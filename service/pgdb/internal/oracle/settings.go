package oracle

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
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
		if name == "options" {
			value = option.ReplaceAllStringFunc(value, renameOption)
		}
		if !isDefault {
			b.WriteString(standInFor(name) + "\x00" + value + "\x00")
		}
	}
	return Settings(b.String())
}

// option matches the name in "-c name=", "-cname=" and "--name=", with what comes before it.
var option = regexp.MustCompile(`(-c\s*|--)([\w-]+)=`)

func renameOption(text string) string {
	match := option.FindStringSubmatch(text)
	return match[1] + standInFor(match[2]) + "="
}

func (s Settings) parameters(database string) map[string]string {
	parameters := map[string]string{"user": cluster.User, "database": database}
	words := strings.Split(string(s), "\x00")
	for i := 0; i+1 < len(words); i += 2 {
		parameters[words[i]] = words[i+1]
	}
	return parameters
}

// Greeting is how the server answers a startup message. It must not be modified.
type Greeting struct {
	Reports   []pgproto3.ParameterStatus
	Rejection *pgconn.PgError // or nil
	Limits    Limits
	refusal   error // why no statement with these settings can be checked
}

// Greet returns the answer to a new connection.
func (o *Oracle) Greet(s Settings) (*Greeting, error) {
	o.server.lock()
	defer o.server.mu.Unlock()
	return o.greet(s)
}

func (m *machine) greet(s Settings) (*Greeting, error) {
	if g := m.greetings[s]; g != nil {
		return g, nil
	}
	if err := m.server.use(m); err != nil {
		return nil, err
	}
	b, err := m.spares.take(m, s)
	if rejection, ok := errors.AsType[*pgconn.PgError](err); ok {
		m.greetings[s] = &Greeting{Rejection: rejection}
		return m.greetings[s], nil
	}
	if err != nil {
		return nil, err
	}
	rows, err := b.Exec("SELECT name, current_setting(name) FROM pg_settings WHERE source IN ('client', 'user', 'database', 'database user', 'global')")
	if err != nil {
		b.Close()
		return nil, err
	}
	m.spares.add(b)
	g := &Greeting{Reports: b.Greeting}
	for _, row := range rows {
		switch name, value := row[0], row[1]; name {
		case lockStandIn:
			g.Limits.Lock = durationOf(value)
		case statementStandIn:
			g.Limits.Statement = durationOf(value)
		default:
			g.refusal = cmp.Or(g.refusal, checkSetting(name, value))
		}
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
