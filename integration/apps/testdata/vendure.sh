# It synchronizes its schema; a product is made, indexed by a job, and found through the shop API.
from_npm @vendure/core@3.8.2 pg@8.23.1
PORT=$(free_port) VENDURE_DISABLE_TELEMETRY=true node --input-type=module <<'END'
import assert from 'node:assert'
import { setTimeout } from 'node:timers/promises'
import vendure from '@vendure/core'

const app = await vendure.bootstrap({
  apiOptions: { hostname: '127.0.0.1', port: process.env.PORT }, authOptions: { tokenMethod: 'bearer' }, paymentOptions: { paymentMethodHandlers: [] },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL, synchronize: true },
  plugins: [vendure.DefaultJobQueuePlugin, vendure.DefaultSearchPlugin.init({})],
})
await app.get(vendure.JobQueueService).start()
await app.get(vendure.Populator).populateInitialData({
  defaultLanguage: 'en', defaultZone: 'Aegean', countries: [{ name: 'Greece', code: 'GR', zone: 'Aegean' }],
  taxRates: [{ name: 'Standard', percentage: 10 }], shippingMethods: [], paymentMethods: [], collections: [],
})
const tokens = {}
async function ask(api, query) {
  const response = await fetch(`http://127.0.0.1:${process.env.PORT}/${api}-api`, {
    method: 'POST', headers: { 'content-type': 'application/json', authorization: `Bearer ${tokens[api]}` }, body: JSON.stringify({ query }),
  })
  tokens[api] = response.headers.get('vendure-auth-token') || tokens[api]
  const { data, errors } = await response.json()
  assert.deepEqual(errors, undefined)
  return Object.values(data)[0]
}
await ask('admin', 'mutation { login(username: "superadmin", password: "superadmin") { __typename } }')
const oar = await ask('admin', 'mutation { createProduct(input: { translations: { languageCode: en, name: "Long oars", slug: "oar", description: "" } }) { id } }')
const [{ id }] = await ask('admin', `mutation { createProductVariants(input: { productId: ${oar.id}, sku: "o", price: 100, stockOnHand: 5, translations: { languageCode: en, name: "Ash" } }) { id } }`)
for (let tries = 0; !(await ask('shop', '{ search(input: { term: "oar", groupByProduct: true }) { totalItems items { productName } } }')).totalItems; tries++) {
  assert(tries < 100)
  await setTimeout(200)
}
assert.equal((await ask('shop', `mutation { addItemToOrder(productVariantId: ${id}, quantity: 2) { ... on Order { totalWithTax } } }`)).totalWithTax, 220)
process.exit(0)
END
