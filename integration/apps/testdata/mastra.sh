# PgVector with each kind of index: upserts, queries under filters, changes, and what it reads back from the catalogs. The embeddings are fixed vectors.
node_of 22
from_npm @mastra/pg@1.27.1 @mastra/core@1.85.0
MASTRA_TELEMETRY_DISABLED=1 DO_NOT_TRACK=1 node --input-type=module <<'END'
import assert from 'node:assert'
import { PgVector } from '@mastra/pg'

const at = (degrees) => [Math.cos(degrees * Math.PI / 180), Math.sin(degrees * Math.PI / 180), 0]
const store = new PgVector({ id: 'boats', connectionString: process.env.DATABASE_URL })
const kinds = [['hnsw', 'cosine', 'vector'], ['ivfflat', 'euclidean', 'vector'], ['flat', 'dotproduct', 'vector'], ['hnsw', 'cosine', 'halfvec']]
for (const [type, metric, vectorType] of kinds) {
  const indexName = `${type}_${vectorType}`
  const nearest = async (topK, filter) => (await store.query({ indexName, queryVector: at(122), topK, filter, ef: 100, probes: 100 })).map((found) => found.id)
  await store.createIndex({ indexName, dimension: 3, metric, vectorType, indexConfig: { type } })
  const numbers = [...Array(30).keys()]
  await store.upsert({ indexName, ids: numbers.map((n) => 'b' + n), vectors: numbers.map((n) => at(10 * n)), metadata: numbers.map((n) => ({ pier: n % 5, flags: ['f' + n % 3], name: 'boat ' + n })) })

  assert.deepEqual(await nearest(3), ['b12', 'b13', 'b11'])
  assert.deepEqual(await nearest(2, { pier: 4 }), ['b14', 'b9'])
  assert.deepEqual(await nearest(2, { $and: [{ pier: { $gte: 3 } }, { flags: { $in: ['f0'] } }] }), ['b9', 'b18'])
  assert.deepEqual(await nearest(1, { name: { $regex: ' 1[5-9]$' } }), ['b15'])
  const [first] = await store.query({ indexName, queryVector: at(0), topK: 1, includeVector: true, probes: 100 })
  assert.deepEqual([first.vector, first.metadata.name], [[1, 0, 0], 'boat 0'])

  await store.updateVector({ indexName, id: 'b0', update: { vector: at(122), metadata: { pier: 9 } } })
  await store.deleteVector({ indexName, id: 'b12' })
  await store.deleteVectors({ indexName, filter: { pier: 3 } })
  assert.deepEqual(await nearest(2), ['b0', 'b11'])
  const described = await store.describeIndex({ indexName })
  assert.deepEqual([described.dimension, described.count, described.type, described.vectorType], [3, 23, type, vectorType])
  await assert.rejects(store.upsert({ indexName, vectors: [[1, 2]] }), /dimension/i)
}
assert.equal((await store.listIndexes()).length, kinds.length)
await store.buildIndex({ indexName: 'flat_vector', metric: 'dotproduct', indexConfig: { type: 'hnsw', hnsw: { m: 8, efConstruction: 32 } } })
assert.deepEqual((await store.describeIndex({ indexName: 'flat_vector' })).config, { m: 8, efConstruction: 32 })
await store.truncateIndex({ indexName: 'hnsw_vector' })
await store.deleteIndex({ indexName: 'hnsw_vector' })
assert.equal((await store.listIndexes()).length, kinds.length - 1)
await store.disconnect()
END
