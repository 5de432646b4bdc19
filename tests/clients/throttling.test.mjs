import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  CreateTableCommand, DeleteTableCommand, DynamoDBClient, PutItemCommand, waitUntilTableExists,
} from '@aws-sdk/client-dynamodb'
import { client, settings, tableName } from './common.mjs'

const impatient = new DynamoDBClient({ ...settings, maxAttempts: 1 })
const Item = { pk: { S: 'a' } }
const kinds = [
  {
    name: 'ProvisionedThroughputExceededException',
    member: 'ThrottlingReasons',
    reason: 'TableWriteProvisionedThroughputExceeded',
    billing: { ProvisionedThroughput: { ReadCapacityUnits: 1, WriteCapacityUnits: 1 } },
  },
  {
    name: 'ThrottlingException',
    member: 'throttlingReasons',
    reason: 'TableWriteMaxOnDemandThroughputExceeded',
    billing: { BillingMode: 'PAY_PER_REQUEST', OnDemandThroughput: { MaxWriteRequestUnits: 1 } },
  },
]

async function createTable(context, { name, billing }, Key, Value) {
  const TableName = tableName(`${name}-${Value}`)
  const { TableDescription } = await client.send(new CreateTableCommand({
    TableName,
    AttributeDefinitions: [{ AttributeName: 'pk', AttributeType: 'S' }],
    KeySchema: [{ AttributeName: 'pk', KeyType: 'HASH' }],
    Tags: [{ Key, Value }],
    ...billing,
  }))
  context.after(() => client.send(new DeleteTableCommand({ TableName })))
  await waitUntilTableExists({ client, minDelay: 1, maxWaitTime: 30 }, { TableName })
  return TableDescription
}

for (const kind of kinds) {
  test(`${kind.name} has the reason and the table's ARN`, async (context) => {
    const { TableName, TableArn } = await createTable(context, kind, 'dynacluster:throughput', 'on')
    const large = { ...Item, pad: { S: 'x'.repeat(390_000) } } // minutes of debt
    await impatient.send(new PutItemCommand({ TableName, Item: large }))
    await assert.rejects(
      impatient.send(new PutItemCommand({ TableName, Item })),
      { name: kind.name, [kind.member]: [{ reason: kind.reason, resource: TableArn }] },
    )
  })

  test(`the SDK backs off after ${kind.name} and succeeds`, async (context) => {
    const { TableName } = await createTable(context, kind, 'dynacluster:refuse-every', '2')
    const attempts = []
    for (let i = 0; i < 3; i++) {
      attempts.push((await client.send(new PutItemCommand({ TableName, Item }))).$metadata.attempts)
    }
    assert.deepEqual(attempts, [1, 2, 2])
  })
}
