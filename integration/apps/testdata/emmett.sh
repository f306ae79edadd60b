# An event store, whose consumer goes by transaction ids. Each node is killed in turn, while it has an open transaction with an id.
from_npm @event-driven-io/emmett-postgresql@0.42.0 pg@8
node --input-type=module <<'END'
import assert from 'node:assert'
import { setTimeout } from 'node:timers/promises'
import pg from 'pg'
import { getPostgreSQLEventStore } from '@event-driven-io/emmett-postgresql'

const ports = process.env.PORTS.split(' ')
const urlOf = (port) => Object.assign(new URL(process.env.DATABASE_URL), { port }).href
const control = async (action, port) => assert.ok((await fetch(`${process.env.CONTROL}/${action}/${port}`, { method: 'POST' })).ok)

const got = []
let sent = 0
async function append(stores) {
  for (let i = 0; i < 30; i++, sent++) await stores[i % stores.length].appendToStream(`oar-${sent % 7}`, [{ type: 'Stroke', data: { n: sent } }])
}

for (const [turn, victim] of ports.entries()) {
  const stores = ports.map((port) => getPostgreSQLEventStore(urlOf(port)))
  await append(stores)
  const consumer = stores[(turn + 1) % ports.length].consumer()
  consumer.reactor({ processorId: 'counter', eachMessage: ({ data }) => { got.push(data.n) } })
  const consuming = consumer.start()
  await append(stores)
  if (process.env.CONTROL) {
    await stores.splice(turn, 1)[0].close()
    const holder = new pg.Client(urlOf(victim)).on('error', () => {})
    await holder.connect()
    await holder.query('BEGIN; SELECT pg_current_xact_id()')
    await control('kill', victim)
  }
  await append(stores)
  for (let waited = 0; got.length < sent && waited < 600; waited++) await setTimeout(100)
  assert.deepEqual(got, [...Array(sent).keys()])
  await consumer.stop()
  await consuming
  for (const store of stores) await store.close()
  if (process.env.CONTROL) await control('start', victim)
}
END
