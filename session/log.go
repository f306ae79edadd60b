package session

import (
	"cmp"
	"log/slog"
	"strings"
	"time"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/service/plans"
)

func logOf(s *Session) *slog.Logger {
	return s.manager.Logger.With("pid", s.start.PID, "user", s.start.User, "database", s.start.Database)
}

// audit logs a change of the schema, also one that a function makes, before it runs: it may still fail or be rolled back.
func audit(s *Session, p *plans.Plan) {
	if !p.Temporary && p.Catalog.Setting(settings.Audit) != "off" {
		logOf(s).Info("audit", "role", s.client.User(), "statement", redacted(s, p))
	}
}

// logged is log_statement for a statement that begins, and at its end log_min_duration_statement.
func logged(s *Session, p *plans.Plan) (end func()) {
	state := s.client.Settings()
	level := state.LogStatement
	if level == "all" || level != "none" && p.Kind == plan.Schema || level == "mod" && p.Effects.Has(effect.Changes) {
		logOf(s).Info("statement", "statement", redacted(s, p))
	}
	if state.LogSlowerThan < 0 {
		return func() {}
	}
	began := time.Now()
	return func() {
		if took := time.Since(began); took >= state.LogSlowerThan {
			logOf(s).Info("duration", "took", took, "statement", redacted(s, p))
		}
	}
}

// redacted is the beginning of a statement without its strings, which may be passwords, and without comments.
func redacted(s *Session, p *plans.Plan) string {
	text := p.Text[min(p.Raw.Start, len(p.Text)):min(p.Raw.End, len(p.Text), p.Raw.Start+longText)]
	tokens, _ := (&functionHost{s, s.db.Open}).Options().Tokens(text)
	var b []byte
	for i, t := range tokens {
		if i > 0 && tokens[i-1].End < t.Start {
			b = append(b, ' ')
		}
		if t.Kind == parse.TokenString {
			b = append(b, "'…'"...)
		} else {
			b = append(b, text[t.Start:t.End]...)
		}
	}
	return cmp.Or(strings.ToValidUTF8(string(b[:min(len(b), queryBytesMax)]), ""), p.Command())
}
