# Models with enums, ranges and associations: sync, alter, and findOrCreate, which makes a function.
from_npm sequelize@6.37.8 pg@8.23.1
node --input-type=module <<'END'
import assert from 'node:assert'
import { Sequelize, DataTypes as T, Op } from 'sequelize'

const db = new Sequelize(process.env.DATABASE_URL, { logging: false })
const Boat = db.define('boat', {
  name: { type: T.STRING, unique: true }, kind: T.ENUM('bireme', 'trireme'), tags: T.ARRAY(T.TEXT), more: T.JSONB, crew: T.RANGE(T.INTEGER),
})
const Oar = db.define('oar', { length: T.DECIMAL(4, 1) }, { paranoid: true })
Boat.hasMany(Oar, { onDelete: 'CASCADE' })
await db.sync({ force: true })
await Boat.create({ name: 'Argo', kind: 'bireme', tags: ['old'], more: { a: 1 }, crew: [40, 60], oars: [{ length: 4.2 }] }, { include: Oar })
await db.sync({ alter: true })
for (const made of [true, false]) assert.equal((await Boat.findOrCreate({ where: { name: 'Olympias' }, defaults: { kind: 'trireme' } }))[1], made)
await Boat.upsert({ name: 'Olympias', tags: ['new'] })
const found = await Boat.findAndCountAll({ where: { crew: { [Op.contains]: 50 }, 'more.a': 1 }, include: Oar, limit: 5 })
assert.equal(found.rows[0].oars[0].length, '4.2')
await assert.rejects(Boat.create({ name: 'Argo' }), { name: 'SequelizeUniqueConstraintError' })
await db.drop({})
await db.close()
END
