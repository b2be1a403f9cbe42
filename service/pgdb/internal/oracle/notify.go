package oracle

import (
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Who listens is no state of the oracle. Its caller names the channels at a commit, and the oracle listens to them just then. So
// the server decides which notifications survive a savepoint, and which are duplicates.

// Notification is what a commit sends to the listeners of a channel.
type Notification struct{ Channel, Payload string }

func (m *machine) listen(channels []string) error {
	if len(channels) == 0 {
		return nil
	}
	for _, name := range channels {
		m.admin.Queue(`LISTEN "` + strings.ReplaceAll(name, `"`, `""`) + `"`)
	}
	_, err := m.admin.Results()
	return err
}

// unlisten adds the notifications since listen to an outcome. The server sends them at the latest before it answers a query.
func (m *machine) unlisten(channels []string, out *outcome) error {
	if len(channels) == 0 {
		return nil
	}
	m.admin.Send(&pgproto3.Query{String: "SELECT"})
	err := m.admin.Receive(cluster.Patience, func(message pgproto3.BackendMessage) {
		if n, ok := message.(*pgproto3.NotificationResponse); ok {
			out.notifications = append(out.notifications, Notification{n.Channel, n.Payload})
		}
	})
	if err == nil {
		_, err = m.admin.Exec("UNLISTEN *")
	}
	return err
}
