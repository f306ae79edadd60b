# drizzle pushes its schema, twice; documents with drafts, arrays and relations are written and found.
from_npm payload@3.94.0 @payloadcms/db-postgres@3.94.0 graphql@16
cat >main.mjs <<'END'
import assert from 'node:assert'
import { postgresAdapter } from '@payloadcms/db-postgres'
import { buildConfig, getPayload } from 'payload'

const name = { name: 'name', type: 'text' }
const cms = await getPayload({ config: buildConfig({
  secret: 'fleece', telemetry: false, typescript: { autoGenerate: false }, db: postgresAdapter({ pool: { connectionString: process.env.DATABASE_URL } }),
  collections: [{ slug: 'ports', fields: [name] }, { slug: 'boats', versions: { drafts: true }, fields: [
    { name: 'kind', type: 'select', options: ['bireme', 'trireme'] }, { name: 'crew', type: 'array', fields: [name] },
    { name: 'ports', type: 'relationship', relationTo: 'ports', hasMany: true },
  ] }],
}) })
const port = await cms.create({ collection: 'ports', data: { name: 'Iolcos' } })
const { id } = await cms.create({ collection: 'boats', data: { kind: 'bireme', crew: [{ name: 'Jason' }], ports: [port.id] } })
await cms.update({ collection: 'boats', id, data: { kind: 'trireme' } })
const { docs: [boat] } = await cms.find({ collection: 'boats', where: { 'ports.name': { like: 'iol' } } })
assert.deepEqual([boat.kind, boat.crew[0].name], ['trireme', 'Jason'])
await cms.delete({ collection: 'boats', id })
process.exit(0)
END
node main.mjs
node main.mjs
