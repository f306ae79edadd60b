package plpgsql

import (
	"context"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// raise reports a notice or an error.
// https://www.postgresql.org/docs/15/plpgsql-errors-and-messages.html
func (c *call) raise(ctx context.Context, s *raise) error {
	if s.again {
		if len(c.handled) == 0 {
			return pgerr.New(pgerr.StackedDiagnosticsAccessedWithoutActiveHandler, "RAISE without parameters cannot be used outside an exception handler")
		}
		c.told = c.handled[len(c.handled)-1]
		return c.told
	}
	e := &pgerr.Error{Code: s.code, Severity: strings.ToUpper(s.level)}
	message, err := c.format(ctx, s)
	if err != nil {
		return err
	}
	e.Message = message
	if err := c.raiseOptions(ctx, s, e); err != nil {
		return err
	}
	if e.Message == "" {
		if e.Message = s.named; s.named == "" {
			e.Message = e.Code
		}
	}
	if s.level != "exception" {
		if e.Code == "" {
			e.Code = pgerr.SuccessfulCompletion
			if s.level == "warning" {
				e.Code = pgerr.Warning
			}
		}
		e.Where = c.line(s.place)
		c.host.Notice(e)
		return nil
	}
	e.Severity = ""
	if e.Code == "" {
		e.Code = pgerr.RaiseException
	}
	if e.Message == "" {
		e.Message = e.Code
	}
	return e
}

// format puts the arguments of RAISE into its message.
func (c *call) format(ctx context.Context, s *raise) (string, error) {
	var out strings.Builder
	args := s.args
	for i := 0; i < len(s.message); i++ {
		switch {
		case s.message[i] != '%':
			out.WriteByte(s.message[i])
		case i+1 < len(s.message) && s.message[i+1] == '%':
			out.WriteByte('%')
			i++
		default:
			text, err := c.text(ctx, args[0])
			if err != nil {
				return "", err
			}
			out.WriteString(text)
			args = args[1:]
		}
	}
	return out.String(), nil
}

// text computes a value and shows it.
func (c *call) text(ctx context.Context, e *expression) (string, error) {
	v, t, err := c.evaluate(ctx, e)
	if err != nil {
		return "", err
	}
	if v.IsNull() {
		return "<NULL>", nil
	}
	return string(types.AppendText(nil, t.OID, t.Typmod, v, c.host.Env())), nil
}

func (c *call) raiseOptions(ctx context.Context, s *raise, e *pgerr.Error) error {
	set := map[string]bool{"message": s.message != "", "errcode": s.code != ""}
	for _, o := range s.options {
		v, err := c.evaluateAs(ctx, o.value, Type{types.TextOID, -1})
		if err != nil {
			return err
		}
		if v.IsNull() {
			return pgerr.New(pgerr.NullValueNotAllowed, "RAISE statement option cannot be null")
		}
		if set[o.name] {
			return pgerr.New(pgerr.SyntaxError, "RAISE option already specified: %s", strings.ToUpper(o.name))
		}
		set[o.name] = true
		text := string(v.Bytes)
		switch o.name {
		case "errcode":
			if e.Code, err = codeOf(text); err != nil {
				return err
			}
			if s.named == "" && e.Message == "" {
				s := text // the name is the message where there is no other
				defer func() {
					if e.Message == "" {
						e.Message = s
					}
				}()
			}
		case "message":
			e.Message = text
		case "detail":
			e.Detail = text
		case "hint":
			e.Hint = text
		case "column":
			e.Column = text
		case "constraint":
			e.Constraint = text
		case "datatype":
			e.DataType = text
		case "table":
			e.Table = text
		case "schema":
			e.Schema = text
		}
	}
	return nil
}

// codeOf is the SQLSTATE that ERRCODE gives, by itself or by its name.
func codeOf(text string) (string, error) {
	if len(text) == 5 && strings.Trim(text, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
		return text, nil
	}
	if codes := conditionCodes[text]; codes != nil {
		return codes[0], nil
	}
	return "", pgerr.New(pgerr.UndefinedObject, "unrecognized exception condition \"%s\"", text)
}

func (c *call) assert(ctx context.Context, s *assert) error {
	if c.host.PLpgSQL().SkipAsserts {
		return nil
	}
	ok, err := c.condition(ctx, s.condition)
	if err != nil || ok {
		return err
	}
	message := "assertion failed"
	if s.message != nil {
		v, err := c.evaluateAs(ctx, s.message, Type{types.TextOID, -1})
		if err != nil {
			return err
		}
		if !v.IsNull() {
			message = string(v.Bytes)
		}
	}
	return pgerr.New(pgerr.AssertFailure, "%s", message)
}

func (c *call) diagnostics(s *diagnostics) error {
	if s.stacked && len(c.handled) == 0 {
		return pgerr.New(pgerr.StackedDiagnosticsAccessedWithoutActiveHandler, "GET STACKED DIAGNOSTICS cannot be used outside an exception handler")
	}
	for _, d := range s.items {
		v, t := types.Value{}, Type{types.TextOID, -1}
		switch {
		case d.item == "row_count":
			v, t = types.IntValue(c.count), Type{types.Int8OID, -1}
		case d.item == "pg_routine_oid":
			v, t = types.IntValue(int64(c.Signature.OID)), Type{types.OidOID, -1}
		case d.item == "pg_context":
			v = types.TextValue(c.context())
		default:
			v = types.TextValue(itemOf(c.handled[len(c.handled)-1], d.item))
		}
		if err := c.set(context.Background(), d.to, &v, t); err != nil {
			return err
		}
	}
	return nil
}

// itemOf is what GET STACKED DIAGNOSTICS says of an error.
func itemOf(e *pgerr.Error, item string) string {
	switch item {
	case "returned_sqlstate":
		return e.Code
	case "message_text":
		return e.Message
	case "pg_exception_detail":
		return e.Detail
	case "pg_exception_hint":
		return e.Hint
	case "pg_exception_context":
		return e.Where
	case "column_name":
		return e.Column
	case "constraint_name":
		return e.Constraint
	case "pg_datatype_name":
		return e.DataType
	case "table_name":
		return e.Table
	}
	return e.Schema
}
