package session

import (
	"context"

	"polyreme/pgsql/settings"
)

const textConfigSetting = "default_text_search_config"

// withTextConfig sets the default configuration of text search. One that a schema declares has to exist, and gets its full name.
func (s *Session) withTextConfig(state *settings.State, value string) (*settings.State, error) {
	next, err := state.With(textConfigSetting, value)
	if err != nil || next.Env.OwnTextConfig == "" {
		return next, err
	}
	find := func() (string, error) {
		cat, _ := s.authority()
		return cat.DefaultTextConfig(value, (*functions)(s).SearchPath())
	}
	name, err := find()
	if err != nil { // another node may just have made it
		limited, done := context.WithTimeout(s.db.Open, currentLimit)
		defer done()
		if _, behind := s.db.Current(limited); behind == nil {
			name, err = find()
		}
	}
	if err != nil {
		return nil, err
	}
	return state.With(textConfigSetting, name)
}
