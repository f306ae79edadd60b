package txn

import (
	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm/replay"
)

// User is the name of the current user.
func (c *Client) User() string {
	if role, _ := c.settings.Get("role"); role != "none" && role != "" {
		return role
	}
	user, _ := c.settings.Get("session_authorization")
	return user
}

// SearchPath is where names are looked up.
func (c *Client) SearchPath() []string {
	return catalog.EffectivePath(replay.UserPath(c.settings, c.User()), c.temporary.schema())
}

// NamedPath is where new relations go.
func (c *Client) NamedPath() []string {
	return catalog.NamedPath(replay.UserPath(c.settings, c.User()), c.temporary.schema())
}
