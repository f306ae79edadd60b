package plpgsql

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Function is a compiled body. It belongs to one session, whose statements it keeps.
type Function struct {
	*Signature
	variables []*variable
	found     int   // the number of the variable FOUND
	in, out   []int // those of the arguments, and of the results
	trigger   int   // the first of those that a trigger function has (triggerVariables)
	body      *block
	shapes    []*shape    // that records have had
	copied    []types.OID // the domains and composite types that variables have from columns
	sql       bool        // it is written in SQL
	namesXmin bool        // its body has that word

	printsParams bool // plpgsql.print_strict_params
	// Shadowing is what the check shadowed_variables has to say.
	Shadowing []*pgerr.Error
}

// variable is what a declaration makes: a scalar, or a record whose fields are known when it
// gets a row.
type variable struct {
	name      string
	typ       Type
	record    bool
	row       []string    // of %ROWTYPE: the relation's name
	rowType   types.OID   // or the composite type that it has from an argument or a column
	collate   []string    // the name after COLLATE, or nil
	collation uint32      // of the column or the domain that it has its type from, as in Field
	domain    string      // its type as written, if that is one
	domainOID types.OID   // of that, where it is a column's
	check     *expression // the variable, cast to that
	constant  bool
	notNull   bool
	initial   *expression // or nil: NULL
	cursor    *boundCursor
}

// hasFields tells whether it is a record of a declared type.
func (v *variable) hasFields() bool { return v.row != nil || v.rowType != 0 }

// boundCursor is a cursor variable with its query.
type boundCursor struct {
	query  *expression
	args   []int // variables that the arguments of OPEN go to
	scroll ast.CursorOptions
}

// Type is a type with its modifier, -1 for none.
type Type struct {
	OID    types.OID
	Typmod int32
}

// expression is SQL within a function: a query that computes a value, or a statement.
type expression struct {
	shown     string // as errors show it
	text      string // what is parsed: raw points into it
	raw       ast.RawStmt
	scope     *scope
	mentioned []mention // variables that the text may mean, in order
	kind      expressionKind
	prepared  []*prepared   // for the records as they were, the last first
	raws      []ast.RawStmt // of EXECUTE, in place of raw
}

// prepared is an expression for records of some shapes.
type prepared struct {
	statement *Statement
	records   []record   // of the variables that it mentions
	tables    string     // transitions.names
	appending *appending // or nil
}

// record is what decides how a statement sees a variable: the fields that it has, and whether it
// is NULL as a whole.
type record struct {
	shape *shape
	null  bool
}

// expressionKind says how errors call an expression.
type expressionKind uint8

const (
	sqlStatement expressionKind = iota
	sqlExpression
	assignment
	functionBody // a statement of a function in SQL
)

// statement is one of the language.
type statement interface{ position() place }

// place is where a statement begins.
type place struct {
	line  int
	label string // what errors call the statement
}

func (p place) position() place { return p }

type (
	// block is BEGIN … END.
	block struct {
		place
		name     string
		declared []int // variables that are set at its beginning
		body     []statement
		handlers []handler
		state    int // in these, the variables SQLSTATE and SQLERRM
		message  int
	}
	handler struct {
		conditions []condition
		body       []statement
	}
	condition struct {
		code   string // "" for OTHERS
		others bool
	}
	assign struct {
		place
		to    target
		value *expression
	}
	// target is a variable, a field of a record, or an element of either.
	target struct {
		variable   int
		field      string
		subscripts []*expression
	}
	ifStatement struct {
		place
		branches []branch
		other    []statement
	}
	branch struct {
		condition *expression
		body      []statement
	}
	// caseStatement is CASE; with a value each condition compares the variable with it.
	caseStatement struct {
		place
		value    *expression
		variable int
		branches []branch
		other    []statement
	}
	noCase struct{ place } // stands for the ELSE that is not there
	loop   struct {
		place
		name  string
		while *expression // or nil
		body  []statement
	}
	forInteger struct {
		place
		name               string
		variable           int
		reverse            bool
		from, to, stepSize *expression
		body               []statement
	}
	forQuery struct {
		place
		name   string
		to     []target
		query  rowSource
		cursor int // a bound cursor variable, or -1
		args   []*expression
		body   []statement
	}
	forEach struct {
		place
		name  string
		to    []target
		slice int
		array *expression
		body  []statement
	}
	exit struct {
		place
		next bool // CONTINUE
		name string
		when *expression
	}
	// returnStatement is RETURN of a variable, a value or nothing.
	returnStatement struct {
		place
		returned
	}
	returnNext struct {
		place
		returned
	}
	returned struct {
		variable int // or -1
		value    *expression
	}
	returnQuery struct {
		place
		query rowSource
	}
	raise struct {
		place
		level   string // EXCEPTION, WARNING, …
		again   bool   // RAISE alone
		message string
		args    []*expression
		code    string
		named   string // the condition's name
		options []raiseOption
	}
	raiseOption struct {
		name  string
		value *expression
	}
	assert struct {
		place
		condition, message *expression
	}
	// perform runs SQL and forgets the rows.
	perform struct {
		place
		query *expression
	}
	// callProcedure is CALL, which gives variables the values of OUT arguments, or DO.
	callProcedure struct {
		place
		statement *expression
	}
	execute struct {
		place
		statement *expression
		into      []target
		strict    bool
	}
	// rowSource is a query, or the text of one that is computed.
	rowSource struct {
		query   *expression
		dynamic *expression
		using   []*expression
	}
	executeDynamic struct {
		place
		rowSource
		into   []target
		strict bool
	}
	diagnostics struct {
		place
		stacked bool
		items   []diagnostic
	}
	diagnostic struct {
		to   target
		item string
	}
	openCursor struct {
		place
		variable int
		query    rowSource
		bound    bool
		args     []*expression
		options  ast.CursorOptions
	}
	fetch struct {
		place
		variable int
		how      ast.FetchStmt
		count    *expression
		into     []target
	}
	closeCursor struct {
		place
		variable int
	}
	null struct{ place }
	end  struct {
		place
		commit, chain bool
	}
)
