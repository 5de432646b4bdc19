// The sample table that an empty database offers.
import { BATCH_ITEMS, serverNow, writeBatch } from './api.js'
import { createTable } from './table-definition.js'

export const SAMPLE_TABLE = 'sample-orders'
export const SAMPLE_ACTIONS = ['CreateTable', 'DescribeTable', 'UpdateTimeToLive', 'BatchWriteItem']
const ORDERS = 120, CUSTOMERS = 12, DAY_SECONDS = 86_400
const PLACES = [['Lisbon', 'PT'], ['Oslo', 'NO'], ['Osaka', 'JP'], ['Toronto', 'CA'], ['São Paulo', 'BR']]
const PRODUCTS = ['kettle', 'lamp', 'notebook', 'backpack', 'teapot', 'umbrella', 'clock']
const STATES = ['delivered', 'shipped', 'delivered', 'open', 'returned']

/** @type {(number: number) => Item} */
function orderOf(number) {
  const [city, country] = PLACES[number % CUSTOMERS % PLACES.length]
  const placed = Math.floor(serverNow() / 1000) - (ORDERS - number) * 20_011
  const lines = Array.from({ length: 1 + number % 3 }, (_, i) => (number + 2 * i) % PRODUCTS.length)
    .map((product) => ({ M: { product: { S: PRODUCTS[product] }, price: { N: `${9.5 + 7 * product}` } } }))
  return {
    customer: { S: `C-${1001 + number % CUSTOMERS}` },
    number: { N: `${number + 1}` },
    status: { S: STATES[number % STATES.length] },
    address: { M: { city: { S: city }, country: { S: country } } },
    lines: { L: lines },
    amount: { N: `${lines.reduce((sum, line) => sum + Number(line.M.price.N), 0)}` },
    expires: { N: `${placed + 365 * DAY_SECONDS}` },
    ...number % 7 === 0 && { tags: { SS: ['express', 'gift'] } },
  }
}

export async function loadSample() {
  const sortKey = { sort: 'number', sortType: 'N' }
  await createTable(
    { name: SAMPLE_TABLE, partition: 'customer', ...sortKey, stream: 'NEW_AND_OLD_IMAGES', ttl: 'expires' },
    [{ kind: 'GSI', name: 'by-status', partition: 'status', ...sortKey }])
  const requests = Array.from({ length: ORDERS }, (_, i) => ({ PutRequest: { Item: orderOf(i) } }))
  while (requests.length > 0) await writeBatch(SAMPLE_TABLE, requests.splice(0, BATCH_ITEMS))
}
