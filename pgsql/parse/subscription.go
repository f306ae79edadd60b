package parse

import "polyreme/pgsql/parse/ast"

// createSubscription parses CREATE SUBSCRIPTION after its word.
func (p *parser) createSubscription() ast.Stmt {
	s := &ast.SubscriptionStmt{Action: ast.SubscriptionCreate, Name: p.colID()}
	p.expect(kwConnection)
	s.Connection = p.stringConst()
	return p.subscribedPublications(s)
}

// subscribedPublications parses PUBLICATION with its names and options.
func (p *parser) subscribedPublications(s *ast.SubscriptionStmt) ast.Stmt {
	p.expect(kwPublication)
	if s.Publications = p.nameList(); p.accept(kwWith) {
		s.Options = p.relOptions()
	}
	return s
}

// alterSubscription parses ALTER SUBSCRIPTION after its word.
func (p *parser) alterSubscription() ast.Stmt {
	s := &ast.SubscriptionStmt{Name: p.colID()}
	switch {
	case p.accept(kwConnection):
		s.Action, s.Connection = ast.SubscriptionConnection, p.stringConst()
	case p.accept(kwEnable):
		s.Action = ast.SubscriptionEnable
	case p.accept(kwDisable):
		s.Action = ast.SubscriptionDisable
	case p.accept(kwSkip):
		s.Action, s.Options = ast.SubscriptionSkip, p.relOptions()
	case p.accept(kwRefresh):
		p.expect(kwPublication)
		if s.Action = ast.SubscriptionRefresh; p.accept(kwWith) {
			s.Options = p.relOptions()
		}
	case p.accept(kwAdd):
		s.Action = ast.SubscriptionAddPublications
		return p.subscribedPublications(s)
	case p.accept(kwDrop):
		s.Action = ast.SubscriptionDropPublications
		return p.subscribedPublications(s)
	case !p.accept(kwSet):
		return p.renameOrGive(ast.ObjectSubscription, s.Name)
	case p.at('('):
		s.Action, s.Options = ast.SubscriptionSet, p.relOptions()
	default:
		s.Action = ast.SubscriptionSetPublications
		return p.subscribedPublications(s)
	}
	return s
}

// dropSubscription parses DROP SUBSCRIPTION after its word. Nothing depends on a subscription, so CASCADE means nothing.
func (p *parser) dropSubscription() ast.Stmt {
	s := &ast.SubscriptionStmt{Action: ast.SubscriptionDrop, MissingOk: p.ifExists(), Name: p.colID()}
	p.dropBehavior()
	return s
}
