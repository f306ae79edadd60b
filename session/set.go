package session

import (
	"context"
	"strings"

	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// set runs SET and RESET.
// https://www.postgresql.org/docs/15/sql-set.html
func (s *Session) set(ctx context.Context, t *ast.VariableSetStmt, r *pgwire.Reply) error {
	switch t.Kind {
	case ast.VarSetMulti:
		return s.setModes(t, r)
	case ast.VarSetSnapshot:
		return s.setSnapshot(ctx, t, r)
	case ast.VarSetCurrent:
		return pgerr.Unsupported("SET … FROM CURRENT is not supported")
	case ast.VarResetAll:
		s.client.Use(s.defaults.As(s.client.Settings().Identity()), s.defaults.As(s.client.Base().Identity()))
		r.CommandComplete("RESET")
		return nil
	}
	value, isDefault, err := ddl.SettingValue(t)
	if err != nil {
		return err
	}

	if err := s.assign(t.Name, value, isDefault, t.Local, r); err != nil {
		return err
	}
	tag := "SET"
	if t.Kind == ast.VarReset {
		tag = "RESET"
	}
	r.CommandComplete(tag)
	return nil
}

// assign sets one parameter for the session or, local, for the transaction.
func (s *Session) assign(name, value string, isDefault, local bool, r *pgwire.Reply) error {
	if handled, err := s.assignTransaction(name, value, isDefault); handled {
		return err
	}
	if err := s.checkUnreserved(name); err != nil {
		return err
	}
	change := func(state *settings.State) (*settings.State, error) {
		return s.changedSetting(state, name, value, isDefault)
	}
	next, err := change(s.client.Settings())
	if err != nil {
		return err
	}
	base, within := s.client.Base(), s.inBlock() // the transaction of a function begins before its SET
	if local {
		if r != nil && !within { // that of set_config lasts until Sync
			s.notice(warning(pgerr.NoActiveSQLTransaction, "SET LOCAL can only be used in transaction blocks"), r)
			next = s.client.Settings().Knowing(next)
		}
	} else if base, err = change(base); err != nil {
		return err
	}
	s.client.Use(next, base)
	return nil
}

// assignTransaction sets the parameters that are the modes of the current
// transaction.
func (s *Session) assignTransaction(name, value string, isDefault bool) (handled bool, err error) {
	name = strings.ToLower(name)
	if !settings.IsMode(name) {
		return false, nil
	}
	if isDefault && s.client.Settings().Level.Has(level.Parameters) {
		return true, pgerr.New(pgerr.FeatureNotSupported, "parameter \"%s\" cannot be reset", name)
	} else if isDefault || s.client.Tx() == nil {
		return true, nil
	}
	checked, err := s.client.Settings().With(name, value)
	if err != nil {
		return true, err
	}
	mode := ast.Off
	if v, _ := checked.Get(name); v == "on" {
		mode = ast.On
	}
	var m ast.TransactionModes
	switch name {
	case "transaction_isolation":
		m.Isolation = txn.IsolationOf(checked, name)
	case "transaction_read_only":
		m.ReadOnly = mode
	default:
		m.Deferrable = mode
	}
	return true, s.client.Tx().SetModes(m)
}

// setModes is SET TRANSACTION and SET SESSION CHARACTERISTICS.
func (s *Session) setModes(t *ast.VariableSetStmt, r *pgwire.Reply) error {
	if t.Name == "TRANSACTION" {
		if !s.inBlock() {
			s.notice(warning(pgerr.NoActiveSQLTransaction, "SET TRANSACTION can only be used in transaction blocks"), r)
		} else if err := s.client.Tx().SetModes(t.Modes); err != nil {
			return err
		}
		r.CommandComplete("SET")
		return nil
	}
	assign := func(name, value string) error { return s.assign(name, value, false, false, r) }
	if t.Modes.Isolation != ast.IsolationDefault {
		if err := assign("default_transaction_isolation", isolationNames[t.Modes.Isolation]); err != nil {
			return err
		}
	}
	for name, mode := range map[string]ast.Tristate{
		"default_transaction_read_only": t.Modes.ReadOnly, "default_transaction_deferrable": t.Modes.Deferrable,
	} {
		if mode == ast.Unset {
			continue
		}
		if err := assign(name, map[ast.Tristate]string{ast.On: "on", ast.Off: "off"}[mode]); err != nil {
			return err
		}
	}
	r.CommandComplete("SET")
	return nil
}

// setting is SHOW name.
func (s *Session) setting(name string) (string, error) {
	if lower := strings.ToLower(name); settings.IsMode(lower) {
		return s.mode(lower)
	}
	return s.client.Settings().Show(name)
}

// show makes the rows of SHOW.
func (s *Session) show(p *portal, name string) error {
	if name != "all" {
		v, err := s.setting(name)
		if err != nil {
			return err
		}
		p.Rows = textRows(1, v)
		return nil
	}
	var values []string
	for _, parameter := range settings.All(s.client.Settings().Level) {
		v, err := s.setting(parameter.Name)
		if err != nil {
			return err
		}
		values = append(values, parameter.Name, v, parameter.Description)
	}
	p.Rows = textRows(3, values...)
	return nil
}
