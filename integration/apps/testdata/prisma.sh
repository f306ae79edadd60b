# Its client, with nested writes and a transaction. Prisma Migrate needs an engine that is not in npm.
from_npm --ignore-scripts prisma@7.10.1 @prisma/client@7.10.1 @prisma/adapter-pg@7.10.1
cat >schema.prisma <<'END'
generator client {
  provider = "prisma-client-js"
}
datasource db {
  provider = "postgresql"
}
enum Kind {
  bireme
  trireme
}
model Port {
  id    Int    @id @default(autoincrement())
  more  Json
  boats Boat[]
}
model Boat {
  name   String @id
  kinds  Kind[]
  port   Port   @relation(fields: [portId], references: [id])
  portId Int
}
END
CHECKPOINT_DISABLE=1 PRISMA_SCHEMA_ENGINE_BINARY=/bin/true prisma generate
psql -Xq -v ON_ERROR_STOP=1 <<'END'
CREATE TYPE "Kind" AS ENUM ('bireme', 'trireme');
CREATE TABLE "Port" (id serial PRIMARY KEY, more jsonb NOT NULL);
CREATE TABLE "Boat" (name text PRIMARY KEY, kinds "Kind"[], "portId" integer NOT NULL REFERENCES "Port");
END
node --input-type=module <<'END'
import assert from 'node:assert'
import { PrismaPg } from '@prisma/adapter-pg'
import client from '@prisma/client'

const db = new client.PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) })
await db.port.create({ data: { more: { at: 'Iolcos' }, boats: { create: [{ name: 'Argo', kinds: ['bireme'] }] } } })
await db.$transaction((t) => t.boat.update({ where: { name: 'Argo' }, data: { kinds: { push: 'trireme' } } }))
await assert.rejects(db.boat.create({ data: { name: 'Argo', portId: 1 } }), { code: 'P2002' })
const port = await db.port.findFirst({ where: { more: { path: ['at'], equals: 'Iolcos' }, boats: { some: { kinds: { has: 'trireme' } } } }, include: { _count: true } })
assert.equal(port._count.boats, 1)
await db.$disconnect()
END
