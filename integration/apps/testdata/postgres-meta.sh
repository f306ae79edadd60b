# Tables, columns, functions, triggers and policies made through its API from three clients; all its lists; types for TypeScript.
from_npm @supabase/postgres-meta@0.99.0
cat >client.mjs <<'END'
import assert from 'node:assert'
import { PostgresMeta } from '@supabase/postgres-meta'
const meta = new PostgresMeta({ max: 2 })
const ok = async (call) => { const { data, error } = await call; assert.ifError(error); return data }
const schema = 'fleet' + process.argv[2]
await ok(meta.schemas.create({ name: schema, owner: process.env.PGUSER }))
const boat = await ok(meta.tables.create({ schema, name: 'boat', comment: 'Boats.' }))
await ok(meta.columns.create({ table_id: boat.id, name: 'id', type: 'int8', is_identity: true, is_primary_key: true }))
const name = await ok(meta.columns.create({ table_id: boat.id, name: 'name', type: 'text', default_value: 'Argo', check: "name <> ''" }))
assert.equal((await ok(meta.columns.update(name.id, { type: 'varchar', is_nullable: false, is_unique: true }))).is_unique, true)
await ok(meta.query(`SET search_path = ${schema}; CREATE TYPE kind AS ENUM ('bireme'); CREATE TABLE oar (id int PRIMARY KEY, boat_id int8 REFERENCES boat, kind kind);
  CREATE VIEW oars AS SELECT boat_id AS boat, kind FROM oar; CREATE MATERIALIZED VIEW boats AS SELECT id FROM boat; RESET search_path`))
await ok(meta.functions.create({ schema, name: 'keep', language: 'plpgsql', return_type: 'trigger', definition: 'BEGIN RETURN NEW; END' }))
const shout = await ok(meta.functions.create({ schema, name: 'shout', args: ['word text', 'times integer'], return_type: 'text', definition: 'SELECT upper(word)' }))
assert.deepEqual(shout.args.map((a) => a.type_id), [25, 23])
await ok(meta.triggers.create({ schema, table: 'boat', name: 'kept', function_schema: schema, function_name: 'keep', activation: 'BEFORE', events: ['INSERT'], orientation: 'ROW' }))
await ok(meta.policies.create({ schema, table: 'boat', name: 'own', definition: 'id > 0' }))
assert.equal((await ok(meta.tables.update(boat.id, { rls_enabled: true, replica_identity: 'FULL' }))).relationships.length, 1)
for (const [kind, of] of Object.entries(meta)) {
  if (of.list && (!/roles|Privileges/.test(kind) || process.env.PGUSER === 'postgres')) await ok(of.list({ includedSchemas: [schema] })) // those read pg_authid
}
// It finds the columns behind a view as PostgREST does.
const related = (await ok(meta.relationships.list())).filter((r) => r.schema === schema).map((r) => `${r.relation}.${r.columns} ${r.referenced_relation}`)
assert.deepEqual(related.sort(), ['oar.boat_id boat', 'oar.boat_id boats', 'oars.boat boat', 'oars.boat boats'])
await meta.end()
END
together 3 node client.mjs
says 'referencedRelation: "boats"' env PG_META_DB_URL="$DATABASE_URL" PG_META_GENERATE_TYPES=typescript PG_META_GENERATE_TYPES_INCLUDED_SCHEMAS=fleet1 \
  node node_modules/@supabase/postgres-meta/dist/server/server.js
