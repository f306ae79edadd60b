# It makes its tables; a user signs up and in. connect-pg-simple keeps a session beside it.
from_npm better-auth@1.7.30 connect-pg-simple@10.0.0 express-session@1.19.0 pg@8.23.1
node --input-type=module <<'END'
import assert from 'node:assert'
import { promisify } from 'node:util'
import { betterAuth } from 'better-auth'
import { getMigrations } from 'better-auth/db/migration'
import connect from 'connect-pg-simple'
import session from 'express-session'
import pg from 'pg'

const pool = new pg.Pool()
const options = { database: pool, baseURL: 'http://localhost', secret: crypto.randomUUID(), emailAndPassword: { enabled: true } }
await (await getMigrations(options)).runMigrations()
assert.deepEqual((await getMigrations(options)).toBeCreated, [])
const { api } = betterAuth(options), body = { name: 'Jason', email: 'jason@example.org', password: 'golden fleece' }
await api.signUpEmail({ body })
assert.equal((await api.signInEmail({ body })).user.name, 'Jason')

await pool.query('CREATE SCHEMA visits')
const store = new (connect(session))({ pool, schemaName: 'visits', createTableIfMissing: true, pruneSessionInterval: false })
await promisify(store.set).call(store, 'one', { boat: 'Argo' })
assert.equal((await promisify(store.get).call(store, 'one')).boat, 'Argo')
await pool.end()
END
