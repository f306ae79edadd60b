// Prints the changes of the slots named after their plugins, a line for each.
const { LogicalReplicationService, PgoutputPlugin, Wal2JsonPlugin } = require('pg-logical-replication')

function follow(slot, plugin, print) {
  const service = new LogicalReplicationService({ connectionString: process.argv[2] })
  service.on('data', (lsn, message) => print(message))
  service.on('error', (error) => console.log(error))
  service.subscribe(plugin, slot)
}

follow('pgoutput', new PgoutputPlugin({ protoVersion: 1, publicationNames: ['everything'] }), (m) => {
  if (m.relation) console.log('pgoutput', m.tag, m.relation.name, JSON.stringify(m.new ?? m.key))
})
follow('wal2json', new Wal2JsonPlugin(), (m) => {
  for (const c of m.change) console.log('wal2json', c.kind, c.table, JSON.stringify(c.columnvalues ?? c.oldkeys.keyvalues))
})
