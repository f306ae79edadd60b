package session

import (
	"encoding/binary"

	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// decodeText converts the text of a statement from client_encoding.
func decodeText(from *charset.Encoding, sql string) (string, error) {
	if !from.Converts() {
		return sql, nil
	}
	text, err := from.Decode([]byte(sql))
	return string(text), err
}

// convert converts a value as the protocol has it. In binary format only texts are.
func convert(how func([]byte) ([]byte, error), oid types.OID, format int16, data []byte) ([]byte, error) {
	switch t := types.ByOID(oid); {
	case format == pgwire.FormatText || t == nil || textual(t):
		return how(data)
	case types.IsRow(oid) || types.IsRow(t.Elem) || t.IsArray() && textual(types.ByOID(t.Elem)) || types.OfExtension(oid) || oid == types.TsvectorOID || oid == types.TsqueryOID:
		return nil, pgerr.Unsupported("the binary format of this type is not supported in this client encoding").WithHint("Use UTF8, or the text format.")
	}
	return data, nil
}

func textual(t *types.Type) bool {
	t = types.ByOID(types.StoredAs(t.OID))
	return t.Category == 'S' || t.Kind == 'e' || t.OID == types.JSONOID || t.OID == types.JSONBOID || t.OID == types.XMLOID
}

// encodeLast converts the value with which a row ends, whose length is at an offset.
func encodeLast(to *charset.Encoding, oid types.OID, format int16, row []byte, at int) ([]byte, error) {
	if !to.Converts() || len(row) == at+4 {
		return row, nil
	}
	data, err := convert(to.Encode, oid, format, row[at+4:])
	return append(binary.BigEndian.AppendUint32(row[:at], uint32(len(data))), data...), err
}
