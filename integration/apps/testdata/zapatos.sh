# Types from the catalogs; three clients with upserts, nested queries and transfers at SERIALIZABLE.
from_npm zapatos@6.6.1 pg@8.23.1
sql <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE DOMAIN share AS int CHECK (VALUE >= 0);
CREATE TABLE boat (id serial PRIMARY KEY, name text NOT NULL UNIQUE, kind kind, crew share NOT NULL DEFAULT 50, visits int NOT NULL DEFAULT 1);
CREATE TABLE oar (id serial PRIMARY KEY, boat_id int REFERENCES boat, marks jsonb, made timestamptz DEFAULT now());
CREATE MATERIALIZED VIEW names AS SELECT name FROM boat;
END
zapatos "{\"db\": {}, \"outDir\": \"$WORK\"}"
says "kind = 'bireme' | 'trireme'" cat "$WORK/zapatos/schema.d.ts"
cat >client.cjs <<'END'
const assert = require('node:assert'), db = require('zapatos/db'), pool = new (require('pg').Pool)()
db.setConfig({ transactionAttemptsMax: 50 })
async function main(n) {
  const boats = await db.upsert('boat', [{ name: 'Argo', kind: 'bireme' }, { name: 'Olympias', kind: 'trireme' }], 'name',
    { updateValues: { visits: db.sql`boat.visits + 1` } }).run(pool)
  assert(boats.every((b) => b.$action === (b.visits === 1 ? 'INSERT' : 'UPDATE')))
  await db.insert('oar', boats.map((b) => ({ boat_id: b.id, marks: { by: n } }))).run(pool)
  for (let i = 0; i < 5; i++) await db.serializable(pool, async (tx) => {
    for (const [name, more] of [['Argo', -1], ['Olympias', 1]]) {
      const boat = await db.selectExactlyOne('boat', { name }).run(tx)
      await db.update('boat', { crew: boat.crew + more }, { name }).run(tx)
    }
  })
  const found = await db.select('boat', { name: db.conditions.ilike('a%') }, { order: { by: 'name', direction: 'ASC' }, lateral: {
    oars: db.select('oar', { boat_id: db.parent('id'), marks: db.sql`${db.self} ->> 'by' = ${db.param(n)}` }, { columns: ['marks'] }),
    count: db.count('oar', { boat_id: db.parent('id') }) } }).run(pool)
  assert.deepEqual(found[0].oars, [{ marks: { by: n } }])
  await pool.end()
}
main(process.argv[2])
END
together 3 node client.cjs
says '35 3,65 3' sql -c "SELECT string_agg(crew || ' ' || visits, ',' ORDER BY name) FROM boat"
