package session

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"time"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

func (s *Session) logger() *slog.Logger {
	return s.manager.Logger.With("pid", s.start.PID, "user", s.start.User, "database", s.start.Database)
}

// audit logs a change of the schema, also one that a function makes, before it runs: it may still fail or be rolled back.
func (s *Session) audit(p *plans.Plan) {
	if !p.Temporary && p.Catalog.Setting(settings.Audit) != "off" {
		s.logger().Info("audit", "role", s.client.User(), "statement", s.redacted(p))
	}
}

// statementBegan is log_statement for a statement of the client. It returns the time.
func (s *Session) statementBegan(of *portal) (now time.Time) {
	state, p := s.client.Settings(), of.Plan
	s.auditNumbers.begun, s.counting.sums = false, nil
	level := state.LogStatement
	if level == "all" || level != "none" && p.Kind == plan.Schema || level == "mod" && p.Effects.Has(effect.Changes) {
		s.logger().Info("statement", "statement", s.redacted(p))
	}
	if now, s.counting.open = time.Now(), true; s.tracks(p) {
		of.tracked = now
	}
	return now
}

// statementEnded is log_min_duration_statement and auto_explain.
func (s *Session) statementEnded(ctx context.Context, p *portal, began time.Time, failure *error) {
	if *failure == nil && (p.Plan.Kind == plan.Utility || p.Plan.Kind == plan.Copy) { // others are counted with their tags
		s.countQuery(p, 0)
	}
	state, took := s.client.Settings(), time.Since(began)
	s.countStatement(p.Plan, took)
	if state.LogSlowerThan >= 0 && took >= state.LogSlowerThan {
		s.logger().Info("duration", "took", took, "statement", s.redacted(p.Plan))
	}
	if *failure == nil && p.Plan.Kind <= plan.Write && state.ExplainSlowerThan >= 0 && took >= state.ExplainSlowerThan {
		s.logger().Info("plan", "took", took, "statement", s.redacted(p.Plan), "plan", s.loggedPlan(ctx, p))
	}
}

const loggedPlanLimit = time.Second

// loggedPlan has no constants. Where there is none, it says why.
func (s *Session) loggedPlan(ctx context.Context, p *portal) string {
	if !s.client.Shares() {
		return "none in a transaction that has changed the schema"
	}
	ctx, done := context.WithTimeout(ctx, loggedPlanLimit)
	defer done()
	e, err := s.explanation(ctx, p, nil, false)
	if err != nil {
		return pgerr.Code(err)
	}
	format, _ := s.client.Settings().Get("auto_explain.log_format")
	return strings.Join(explain.Report{Options: explain.Options{Format: format, Costs: true}, Plan: e.Tree(false)}.Lines(), "\n")
}

// tokensOf returns the beginning of a statement.
func (s *Session) tokensOf(p *plans.Plan) (string, []parse.Token) {
	text := p.Text[min(p.Raw.Start, len(p.Text)):min(p.Raw.End, len(p.Text), p.Raw.Start+longText)]
	tokens, _ := (&functionHost{Session: s, ctx: s.db.Open}).Options().Tokens(text)
	return text, tokens
}

// redacted is the beginning of a statement without its strings, which may be passwords, and without comments.
func (s *Session) redacted(p *plans.Plan) string {
	return cmp.Or(redact(s.tokensOf(p)), p.Command())
}

func redact(text string, tokens []parse.Token) string {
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
	return strings.ToValidUTF8(string(b[:min(len(b), queryBytesMax)]), "")
}

// Redacted implements txn.Host.
func (h *host) Redacted(p *plans.Plan) string { return (*Session)(h).redacted(p) }

// logInternal logs an error with the SQLSTATE XX000.
func (s *Session) logInternal(e *pgerr.Error) {
	text := s.text[:min(len(s.text), longText)]
	tokens, _ := (&functionHost{Session: s, ctx: s.db.Open}).Options().Tokens(text)
	s.logger().Error("internal error", "error", e.Message, "statement", redact(text, tokens), "cause", e.Cause)
}
