// Follows the slot that is named after its plugin, and prints a line for each changed row. It connects again when the stream breaks.
const { setTimeout: sleep } = require('node:timers/promises')
const { LogicalReplicationService, PgoutputPlugin, Wal2JsonPlugin } = require('pg-logical-replication')

const print = (kind, table, row) => console.log(kind === 'delete' ? 'gone' : 'row', table, JSON.stringify(row))
const zip = (names, values) => Object.fromEntries(names.map((name, i) => [name, values[i]]))

const plugins = {
  pgoutput: () => [new PgoutputPlugin({ protoVersion: 1, publicationNames: ['p'] }), (m) => m.relation && print(m.tag, m.relation.name, m.new ?? m.key)],
  wal2json: () => [new Wal2JsonPlugin(), (m) => m.change.filter((c) => c.table).forEach((c) =>
    print(c.kind, c.table, c.columnnames ? zip(c.columnnames, c.columnvalues) : zip(c.oldkeys.keynames, c.oldkeys.keyvalues)))],
}

async function main(connectionString, slot) {
  for (; ; await sleep(100)) {
    const [plugin, take] = plugins[slot]()
    const service = new LogicalReplicationService({ connectionString })
    service.on('data', (lsn, message) => take(message))
    service.on('error', (error) => console.log(error.message))
    await service.subscribe(plugin, slot).catch((error) => console.log(error.message))
    await service.stop().catch((error) => console.log(error.message))
  }
}

main(...process.argv.slice(2))
