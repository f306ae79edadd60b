package session

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// statementsFree is how many prepared statements a session gets even on a full node. That is more than the caches of drivers have.
const statementsFree = 1024

// keepNamed asks for the memory of one more prepared statement, whose text has so many bytes.
func (s *Session) keepNamed(name string, textBytes int) error {
	const planBytes, bytesPerByte = 8 << 10, 50
	if name == "" || len(s.statements) < statementsFree && textBytes < planBytes {
		return nil
	}
	return s.start.Memory.Keep(planBytes + min(bytesPerByte*int64(textBytes), 1<<20))
}

// listMemory makes the rows of polyreme_memory(), for the sessions whose statements the role may see.
func (f *functions) listMemory([]types.Value) (rows []builtin.Row) {
	cat, me := (*Session)(f).authority()
	for _, b := range f.manager.backends(f.client.Running()) {
		if cat.ActsAs(me, b.Role) || cat.ActsAs(me, catalog.ReadAllStatsRole) {
			rows = append(rows, builtin.Row{"pid": types.IntValue(int64(b.PID)), "held_bytes": types.IntValue(b.Held), "statement_bytes": types.IntValue(b.Made)})
		}
	}
	return rows
}
