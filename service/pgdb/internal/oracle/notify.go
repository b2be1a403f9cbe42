package oracle

import (
	"strings"
)

// Who listens is no state of the oracle. Its caller names the channels at a commit, and the oracle listens to them just then. So
// the server decides which notifications survive a savepoint, and which are duplicates.

// Notification is what a commit sends to the listeners of a channel.
type Notification struct{ Channel, Payload string }

func (m *machine) listen(channels []string) error {
	if len(channels) == 0 {
		return nil
	}
	m.admin.Notifications = nil
	for _, name := range channels {
		m.admin.Queue(`LISTEN "` + strings.ReplaceAll(name, `"`, `""`) + `"`)
	}
	_, err := m.admin.Results()
	return err
}

// unlisten adds the notifications since listen to an outcome. The server sends them at the latest before it answers a query,
// which can be one with which await has looked at a slow commit.
func (m *machine) unlisten(channels []string, out *outcome) error {
	if len(channels) == 0 {
		return nil
	}
	_, err := m.admin.Exec("SELECT")
	if err == nil {
		_, err = m.admin.Exec("UNLISTEN *")
	}
	for _, n := range m.admin.Notifications {
		out.notifications = append(out.notifications, Notification{n.Channel, n.Payload})
	}
	m.admin.Notifications = nil
	return err
}
