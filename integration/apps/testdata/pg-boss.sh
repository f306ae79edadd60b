# Migrations; queues, which are partitions; workers side by side, a retry, a dead letter, upkeep.
from_npm pg-boss@10.3.2
node --input-type=module <<'END'
import assert from 'node:assert'
import PgBoss from 'pg-boss'

const boss = new PgBoss(process.env.DATABASE_URL)
boss.on('error', (e) => { throw e })
await boss.start()
await boss.createQueue('dead')
await boss.createQueue('strokes', { deadLetter: 'dead' })
await boss.createQueue('once', { policy: 'short' })
assert.ok(await boss.send('once', {}))
assert.equal(await boss.send('once', {}), null)
for (let n = 0; n < 60; n++) await boss.send('strokes', { n })

const done = []
await Promise.all([1, 2, 3, 4].map(async () => {
  for (let jobs; (jobs = await boss.fetch('strokes', { batchSize: 3 })).length;) {
    done.push(...jobs.map((job) => job.data.n))
    await boss.complete('strokes', jobs.map((job) => job.id))
  }
}))
assert.deepEqual(done.sort((a, b) => a - b), [...Array(60).keys()])

await boss.send('strokes', { n: -1 }, { retryLimit: 1 })
for (const _ of [1, 2]) await boss.fail('strokes', (await boss.fetch('strokes'))[0].id)
assert.equal((await boss.fetch('dead'))[0].data.n, -1)
await boss.maintain()
await boss.purgeQueue('once')
await boss.deleteQueue('once')
await boss.stop({ graceful: false })
END
