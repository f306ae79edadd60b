# pgvector's client for node-postgres: its three types, an index on the empty table, and the nearest rows under a filter.
from_npm pgvector@0.2.1 pg@8.16.3
node --input-type=module <<'END'
import assert from 'node:assert'
import pg from 'pg'
import { SparseVector } from 'pgvector'
import pgvector from 'pgvector/pg'

const client = new pg.Client(process.env.DATABASE_URL)
await client.connect()
await client.query('CREATE EXTENSION IF NOT EXISTS vector')
await pgvector.registerTypes(client)
await client.query('CREATE TABLE items (id bigserial PRIMARY KEY, v vector(3), h halfvec(3), b bit(3), s sparsevec(3))')
await client.query('CREATE INDEX ON items USING hnsw (v vector_l2_ops)')
for (let n = 1; n <= 200; n++) {
  const v = [n, 0, -0.5]
  await client.query('INSERT INTO items (v, h, b, s) VALUES ($1, $2, $3, $4)', [pgvector.toSql(v), pgvector.toSql(v), n % 2 ? '101' : '010', pgvector.toSql(new SparseVector(v))])
}
const { rows } = await client.query('SELECT * FROM items WHERE b = $2 ORDER BY v <-> $1 LIMIT 3', [pgvector.toSql([100.25, 0, 0]), '101'])
assert.deepEqual(rows.map((row) => row.id), ['101', '99', '103'])
assert.deepEqual([rows[0].v, rows[0].h, rows[0].s.toArray()], Array(3).fill([101, 0, -0.5]))
assert.deepEqual((await client.query('SELECT avg(v) FROM items')).rows[0].avg, [100.5, 0, -0.5])
await assert.rejects(client.query('INSERT INTO items (v) VALUES ($1)', [pgvector.toSql([1, 2])]), /expected 3 dimensions, not 2/)
await client.end()
END
