# Migrations; jobs in queues, with keys, and one that fails.
from_npm graphile-worker@0.16.6
node --input-type=module <<'END'
import assert from 'node:assert'
import { makeWorkerUtils, runOnce } from 'graphile-worker'

const connectionString = process.env.DATABASE_URL
const utils = await makeWorkerUtils({ connectionString })
await utils.migrate()
for (let n = 0; n < 60; n++) await utils.addJob('count', { n }, n % 3 ? {} : { queueName: 'in order' })
await utils.addJob('count', { n: -1 }, { jobKey: 'one' })
await utils.addJob('count', { n: 60 }, { jobKey: 'one' })
const failing = await utils.addJob('fail', {}, { maxAttempts: 1 })

const done = []
const taskList = { count: ({ n }) => { done.push(n) }, fail: () => { throw new Error('meant') } }
for (let round = 0; round < 30 && done.length < 61; round++) await runOnce({ connectionString, concurrency: 4, taskList })
await runOnce({ connectionString, taskList })
assert.deepEqual(done.sort((a, b) => a - b), [...Array(61).keys()])
assert.equal((await utils.completeJobs([failing.id]))[0].last_error, 'meant')
await utils.release()
END
