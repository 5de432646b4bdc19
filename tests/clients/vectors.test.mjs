// SearchVectors through the SDK for JavaScript. The HASH attribute is the table's partition key, as in LangGraph's store.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DynamoDB, waitUntilTableExists } from '@aws-sdk/client-dynamodb'
import { settings } from './common.mjs'
import { until } from './features/until.mjs'

const client = new DynamoDB(settings)
const TableName = `vectors-${process.pid}-${Date.now()}`
const vectorOf = (...elements) => elements.map((one) => ({ N: `${one}` }))

test('a search returns the nearest items of one partition', async (t) => {
  await client.createTable({
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: ['pk', 'sk'].map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
    KeySchema: [{ AttributeName: 'pk', KeyType: 'HASH' }, { AttributeName: 'sk', KeyType: 'RANGE' }],
    VectorIndexes: [{
      IndexName: 'memories',
      VectorAttribute: { AttributeName: 'embedding' },
      Dimensions: 2,
      DistanceFunction: 'COSINE',
      Projection: { ProjectionType: 'ALL' },
      SearchSchema: [{ AttributeName: 'pk', SearchSchemaElementType: 'HASH' }],
    }],
  })
  t.after(() => client.deleteTable({ TableName }))
  await waitUntilTableExists({ client, minDelay: 1, maxWaitTime: 60 }, { TableName })
  for (const [pk, sk, ...vector] of [['ann', 'east', 1, 0], ['ann', 'north', 0, 1], ['bob', 'north', 0, 1]]) {
    await client.putItem({ TableName, Item: { pk: { S: pk }, sk: { S: sk }, embedding: { L: vectorOf(...vector) } } })
  }
  const search = () => client.searchVectors({
    TableName,
    IndexName: 'memories',
    SearchVector: vectorOf(0, 3),
    TopK: 5,
    SearchConditionExpression: 'pk = :owner',
    ExpressionAttributeValues: { ':owner': { S: 'ann' } },
    ReturnConsumedCapacity: 'TOTAL',
  })
  await until('the index has both items', async () => (await search()).SearchResults.length === 2)
  const { SearchResults, ConsumedCapacity } = await search()
  assert.deepEqual(SearchResults, [
    { Item: { pk: { S: 'ann' }, sk: { S: 'north' } }, Score: 0 },
    { Item: { pk: { S: 'ann' }, sk: { S: 'east' } }, Score: 1 },
  ])
  assert.equal(ConsumedCapacity.VectorSearchRequestBytes, 1024)
})
