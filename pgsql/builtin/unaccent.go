package builtin

import (
	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/types"
)

// registerUnaccent implements the extension unaccent.
func registerUnaccent(r *registry) {
	r.scalar("unaccent(text)", func(e *Env, a []types.Value) (types.Value, error) {
		return e.text(textsearch.AppendUnaccented(e.buffer(), a[0].Bytes)), e.meter.Charge(textsearch.UnaccentWork * len(a[0].Bytes))
	})
	r.scalar("unaccent(regdictionary,text)", func(e *Env, a []types.Value) (types.Value, error) {
		d, err := textDictionary(e, a[0])
		if err != nil {
			return types.Value{}, err
		}
		forms, found, err := d.Forms(a[1].Bytes, e.meter)
		lexeme := a[1].Bytes
		if found && len(forms) > 0 {
			lexeme = forms[0].Text
		}
		return e.text(append(e.buffer(), lexeme...)), err
	})
}
