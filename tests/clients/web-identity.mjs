// Reads the table orders with a web identity from the environment, before and after the SDK renews its credentials.
import { DynamoDB } from '@aws-sdk/client-dynamodb'

const client = new DynamoDB({})
const counts = new Set(), keys = new Set()
for (let round = 0; round < 2; round++) {
  counts.add((await client.scan({ TableName: 'orders', ConsistentRead: true })).Count)
  const credentials = await client.config.credentials()
  keys.add(credentials.accessKeyId)
  credentials.expiration.setTime(Date.now() - 1) // as if an hour had passed
}
console.log(...counts, `item with each of ${keys.size} sessions`)
