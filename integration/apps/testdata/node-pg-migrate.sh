# A migration with a type, a domain and a trigger, up and down.
from_npm node-pg-migrate@9.0.0 pg@8.23.1
cat >"$WORK/1700000000000_boat.mjs" <<'END'
export const up = (m) => {
  m.createType('kind', ['bireme', 'trireme'])
  m.createDomain('oars', 'integer', { check: 'VALUE > 0' })
  m.createTable('boat', { id: 'id', kind: 'kind', oars: 'oars' })
  m.createTrigger('boat', 'man', { when: 'BEFORE', operation: 'INSERT', level: 'ROW', language: 'plpgsql' }, 'BEGIN NEW.oars := 170; RETURN NEW; END')
}
END
node-pg-migrate -m "$WORK" up
says 170 psql -Xc "INSERT INTO boat (kind) VALUES ('trireme') RETURNING oars"
node-pg-migrate -m "$WORK" down
