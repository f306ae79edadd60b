# PGVectorStore with collections, an index, filters on metadata and deletions. The embeddings are fixed vectors.
from_npm --legacy-peer-deps @langchain/community@1.1.29 @langchain/core@1.5.1 pg@8.16.3
LANGSMITH_TRACING=false LANGCHAIN_TRACING_V2=false node --input-type=module <<'END'
import assert from 'node:assert'
import { PGVectorStore } from '@langchain/community/vectorstores/pgvector'

// The text "boat 7" points 7 degrees away from the first axis.
const embed = (text) => { const angle = Number(text.split(' ')[1]) * Math.PI / 180; return [Math.cos(angle), Math.sin(angle), 0] }
const embeddings = { embedQuery: async (text) => embed(text), embedDocuments: async (texts) => texts.map(embed) }
const texts = (documents) => documents.map((d) => d.pageContent)

for (const distanceStrategy of ['cosine', 'euclidean', 'innerProduct']) {
  const open = (collectionName) => PGVectorStore.initialize(embeddings, {
    postgresConnectionOptions: { connectionString: process.env.DATABASE_URL }, dimensions: 3, distanceStrategy,
    tableName: 'boats_' + distanceStrategy.toLowerCase(), collectionTableName: 'fleets', collectionName,
  })
  const [store, other] = [await open('north'), await open('south')]
  await store.createHnswIndex({ dimensions: 3, namespace: distanceStrategy.toLowerCase() })
  const ids = Array.from({ length: 150 }, () => crypto.randomUUID())
  await store.addDocuments(ids.map((_, n) => ({ pageContent: 'boat ' + n, metadata: { pier: n % 10, flags: ['f' + n % 3] } })), { ids })
  await other.addDocuments([{ pageContent: 'boat 40.2', metadata: {} }])

  assert.deepEqual(texts(await store.similaritySearch('boat 40.2', 3)), ['boat 40', 'boat 41', 'boat 39'])
  assert.deepEqual(texts(await store.similaritySearch('boat 40.2', 2, { pier: 7 })), ['boat 37', 'boat 47'])
  assert.deepEqual(texts(await store.similaritySearch('boat 40.2', 2, { pier: { in: [3, 4] }, flags: { arrayContains: ['f0'] } })), ['boat 33', 'boat 54'])
  const [[, distance]] = await store.similaritySearchWithScore('boat 40', 1)
  assert.ok(Math.abs(distance - (distanceStrategy === 'innerProduct' ? -1 : 0)) < 1e-5, String(distance))
  assert.equal((await store.maxMarginalRelevanceSearch('boat 40.2', { k: 3, fetchK: 20 }))[0].pageContent, 'boat 40')
  await store.delete({ ids: [ids[40]] })
  await store.delete({ filter: { pier: 1 } })
  assert.deepEqual(texts(await store.similaritySearch('boat 40.2', 2)), ['boat 39', 'boat 42'])
  assert.deepEqual(texts(await other.similaritySearch('boat 0', 5)), ['boat 40.2'])
  await Promise.all([store.end(), other.end()])
}
END
says 3 sql -c "SELECT count(*) FROM pg_indexes WHERE indexdef LIKE '%USING hnsw%'"
