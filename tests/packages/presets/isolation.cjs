// The tests of both presets. Each test file creates the same table, and each test writes the same item.
const { appendFileSync } = require('node:fs')
const { threadId } = require('node:worker_threads')
const { DynamoDB } = require('@aws-sdk/client-dynamodb')
const { storeAndQuery } = require('../orders.cjs')

const endpoint = process.env.AWS_ENDPOINT_URL_DYNAMODB // a preset sets it before anything is imported
if (!endpoint?.startsWith('http://127.0.0.1:')) throw new Error(`The endpoint is ${endpoint}.`)
const client = new DynamoDB({ endpoint })
appendFileSync('servers.txt', `${process.pid}-${threadId} ${endpoint}\n`)

module.exports = ({ beforeAll, expect, test }) => {
  beforeAll(() => storeAndQuery({ endpoint }))
  test.each([1, 2])('test %i has the seeded item and an empty table of its file', async () => {
    expect((await client.scan({ TableName: 'orders' })).Count).toBe(0)
    expect((await client.scan({ TableName: 'users' })).Count).toBe(1)
    await client.putItem({ TableName: 'users', Item: { id: { S: 'added' } } })
  })
}
