// Runs the part of zero-cache that talks to the database, which opens no port: it installs its schema and event triggers, copies the tables into
// SQLite and follows the changes. Prints a line for each copied or changed row, and for each added column. When the stream breaks, it goes on
// after the last commit, as zero-cache does.
const { setTimeout: sleep } = require('node:timers/promises')
const { LogContext, consoleLogSink } = require('@rocicorp/logger')
const Database = require('@rocicorp/zero-sqlite3')

async function main(dsn, file) {
  const { initializePostgresChangeSource } = await import(
    `${process.env.NODE_PATH}/@rocicorp/zero/out/zero-cache/src/services/change-source/pg/change-source-init.js`
  )
  const log = new LogContext('warn', {}, consoleLogSink)
  const shard = { appID: 'zero', shardNum: 0, publications: [] }
  const { changeSource, subscriptionState } = await initializePostgresChangeSource(log, dsn, shard, file, { tableCopyWorkers: 2 }, {})
  const replica = new Database(file)
  for (const table of replica.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name LIKE 'pgbench%'").pluck().all()) {
    for (const { _0_version, ...row } of replica.prepare(`SELECT * FROM ${table}`).all()) console.log('row', table, JSON.stringify(row))
  }
  console.log('following')
  for (let { watermark } = subscriptionState; ; await sleep(100)) {
    try {
      for await (const [kind, m, commit] of (await changeSource.startStream(watermark)).changes) {
        if (kind === 'commit') watermark = commit.watermark
        else if (m.tag === 'add-column') console.log('column', m.column.name)
        else if (m.tag === 'delete') console.log('gone', m.relation.name, JSON.stringify(m.key))
        else if (m.relation) console.log('row', m.relation.name, JSON.stringify(m.new))
      }
    } catch (error) {
      console.log(error.message)
    }
  }
}

main(...process.argv.slice(2))
