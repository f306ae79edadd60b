package session

import (
	"net"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// functions answers what functions in queries ask about their session.
type functions Session

var _ builtin.Session = (*functions)(nil)

func (f *functions) CurrentUser() string { return f.client.User() }

func (f *functions) SessionUser() string {
	v, _ := f.client.Settings().Get("session_authorization")
	return v
}

func (f *functions) BackendPID() int64 { return int64(f.start.PID) }

func (f *functions) SearchPath() []string { return f.usable(f.client.SearchPath()) }
func (f *functions) NamedPath() []string  { return f.usable(f.client.NamedPath()) }

// usable leaves out the schemas on which the current user has no USAGE, as the lookup of names does.
func (f *functions) usable(path []string) []string {
	cat := f.client.FunctionsCatalog()
	text, _ := f.Setting(settings.CurrentOID)
	if role, _ := strconv.ParseUint(text, 10, 32); role != 0 && cat != nil {
		return cat.Usable(uint32(role), path)
	}
	return path
}

func (f *functions) Setting(name string) (string, bool) {
	v, err := (*Session)(f).setting(name)
	return v, err == nil
}

// SetSetting is set_config().
func (f *functions) SetSetting(name, value string, local bool) (string, error) {
	return (*Session)(f).setConfig(name, value, false, local)
}

// ResetSetting is set_config() with NULL.
func (f *functions) ResetSetting(name string, local bool) (string, error) {
	return (*Session)(f).setConfig(name, "", true, local)
}

func (s *Session) setConfig(name, value string, isDefault, local bool) (string, error) {
	if err := s.assign(name, value, isDefault, local, nil); err != nil {
		return "", err
	}
	return s.setting(name)
}

func (f *functions) Fact(name string) types.Value {
	host, port, _ := net.SplitHostPort(f.start.RemoteAddr)
	switch name {
	case "server_start_time", "conf_load_time":
		return types.IntValue(raftlog.Microseconds(f.manager.started))
	case "notification_queue_usage":
		return types.FloatValue(f.manager.QueueUsage(f.client.Running(), f.db))
	case "replayed_lsn":
		if f.manager.config.Replayed != nil {
			return f.db.Store.Stream().Position.Value()
		}
	case "replayed_time":
		if replayed := f.manager.config.Replayed; replayed != nil {
			return types.IntValue(raftlog.Microseconds(replayed()))
		}
	case "system_user":
		return textOrNull(f.start.Proved)
	case "query":
		return types.TextValue(f.text)
	case "client_addr":
		return addressValue(host)
	case "client_port":
		if n, err := strconv.Atoi(port); err == nil {
			return types.IntValue(int64(n))
		}
	}
	return types.Value{}
}
