package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// TestAssignmentOfACall has an expression of PL/pgSQL whose call runs before it, and so is a parameter that no variable gives.
func TestAssignmentOfACall(t *testing.T) {
	sqltest.Expect(t, sqltest.Start(t, 1).Nodes[0].Connect(), `
		CREATE FUNCTION shout(t text) RETURNS text LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS 'BEGIN RETURN upper(t); END';
		CREATE FUNCTION greet(who text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE t text; BEGIN t := shout('hi ' || who); RETURN t; END $$;
		SELECT greet('ann')`, "HI ANN")
}
