# It makes a schema with an enum, finds no difference to it, and keeps entities.
from_npm @mikro-orm/core@6.6.17 @mikro-orm/postgresql@6.6.17
node --input-type=module <<'END'
import assert from 'node:assert'
import { EntitySchema, MikroORM } from '@mikro-orm/postgresql'

const id = { type: 'number', primary: true }
const orm = await MikroORM.init({ clientUrl: process.env.DATABASE_URL, entities: [
  new EntitySchema({ name: 'Port', properties: { id, more: { type: 'json' } } }),
  new EntitySchema({ name: 'Boat', properties: { id, port: { kind: 'm:1', entity: 'Port' }, sort: { enum: true, items: ['bireme'], nativeEnumName: 'sort' } } }),
] })
await orm.schema.updateSchema()
assert.equal(await orm.schema.getUpdateSchemaSQL({ wrap: false }), '')
await orm.em.fork().transactional((em) => em.create('Boat', { sort: 'bireme', port: { more: { at: 'Iolcos' } } }))
assert.equal((await orm.em.fork().findOne('Boat', { port: { more: { at: 'Iolcos' } } })).sort, 'bireme')
await orm.close()
END
