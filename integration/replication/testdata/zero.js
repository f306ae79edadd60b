// Runs the part of zero-cache that talks to the database, which opens no port: it installs its schema and event triggers, copies the tables into
// SQLite and follows the changes. Prints the copy, and then a line for each change.
const { LogContext, consoleLogSink } = require('@rocicorp/logger')
const Database = require('@rocicorp/zero-sqlite3')

async function main(dsn, file) {
  const { initializePostgresChangeSource } = await import(
    `${process.env.NODE_PATH}/@rocicorp/zero/out/zero-cache/src/services/change-source/pg/change-source-init.js`
  )
  const log = new LogContext('warn', {}, consoleLogSink)
  const shard = { appID: 'zero', shardNum: 0, publications: [] }
  const { changeSource, subscriptionState } = await initializePostgresChangeSource(log, dsn, shard, file, { tableCopyWorkers: 2 }, {})
  console.log('copied', JSON.stringify(new Database(file).prepare('SELECT id, name FROM items').all()))
  const { changes } = await changeSource.startStream(subscriptionState.watermark)
  for await (const [kind, m] of changes) {
    if (kind === 'data') console.log(m.tag, (m.relation ?? m.table ?? m.spec)?.name, JSON.stringify(m.new ?? m.key ?? m.column?.name))
  }
}

main(...process.argv.slice(2))
