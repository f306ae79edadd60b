# Entities with enums: synchronize finds nothing to do the second time, and changes an enum the third.
from_npm typeorm@1.1.4 pg@8.23.1
node --input-type=module <<'END'
import assert from 'node:assert'
import { DataSource, EntitySchema } from 'typeorm'

const open = (kinds) => new DataSource({
  type: 'postgres', url: process.env.DATABASE_URL, synchronize: true,
  entities: [
    new EntitySchema({ name: 'boat', columns: {
      id: { type: 'uuid', primary: true, generated: 'uuid' }, kind: { type: 'enum', enum: kinds, default: 'bireme' },
      name: { type: 'citext', unique: true }, made: { type: 'timestamptz', createDate: true },
    }, relations: { ports: { type: 'many-to-many', target: 'port', joinTable: true, cascade: true } } }),
    new EntitySchema({ name: 'port', columns: { id: { type: 'int', primary: true, generated: true }, more: { type: 'jsonb', default: {} } } }),
  ],
}).initialize()

let db = await open(['bireme'])
await db.getRepository('boat').save({ name: 'Argo', ports: [{ more: { at: 'Iolcos' } }] })
assert.deepEqual((await db.driver.createSchemaBuilder().log()).upQueries, [])
await db.destroy()
db = await open(['trireme', 'bireme'])
const [boat] = await db.getRepository('boat').find({ where: { name: 'ARGO' }, relations: { ports: true }, take: 1 })
assert.deepEqual([boat.kind, boat.ports[0].more.at], ['bireme', 'Iolcos'])
await db.dropDatabase()
await db.destroy()
END
