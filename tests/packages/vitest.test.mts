import { DynamoDB } from '@aws-sdk/client-dynamodb'
import { type Database, start } from 'dynacluster'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { storeAndQuery } from './orders.cjs'

const db: Database = await start({ seed: 'seed' })
beforeEach(db.reset)
afterAll(db.stop)

test.each([1, 2])('test %i has the seed, and creates the same table', async () => {
  expect((await new DynamoDB(db.clientConfig).scan({ TableName: 'songs-dev' })).Count).toBe(3)
  expect(await storeAndQuery(db.clientConfig)).toBe('7')
})
