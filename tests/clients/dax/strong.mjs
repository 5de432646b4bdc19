// DAX clients in two regions, with a strongly consistent table.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Dax } from '@amazon-dax-sdk/client-dax'
import { DynamoDB } from '@aws-sdk/client-dynamodb'
import { admin as credentials, createTable, env, program } from './servers.mjs'

test('a strongly consistent read sees the write that another region has just made', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'dynacluster-dax-'))
  const lab = (...words) => execFileSync(process.env.DYNA, ['lab', ...words, '--dir', join(folder, 'lab')], { env })
  context.after(() => {
    lab('down', '--delete')
    rmSync(folder, { recursive: true })
  })
  lab('up', '--regions', '3', '--zones', '1', '--strong', '--port', '15530', '--server', program, '--set', 'dax-port=0', '--set', 'cache=8MiB')

  const TableName = 'counters'
  const [home, other] = [['us-east-1', 15531], ['ap-south-1', 16331]]
    .map(([region, port]) => new DynamoDB({ endpoint: `http://127.0.0.1:${port}`, region, credentials }))
  await createTable(home, TableName)
  const ReplicaUpdates = ['eu-west-1', 'ap-south-1'].map((RegionName) => ({ Create: { RegionName } }))
  await home.updateTable({ TableName, MultiRegionConsistency: 'STRONG', ReplicaUpdates })
  for (let attempt = 0; await other.describeTable({ TableName }).then(({ Table }) => Table.TableStatus !== 'ACTIVE', () => true); attempt++) {
    assert.ok(attempt < 600, 'the table has not become active')
    await sleep(100) // between two polls
  }

  const clients = ['us-east-1', 'ap-south-1'].map((region) => new Dax({
    endpoints: [/dax:\/\/127\.0\.0\.1:\d+/.exec(readFileSync(join(folder, 'lab', region, 'n1.log'), 'utf8'))[0]], region, credentials,
  }))
  context.after(() => Promise.all(clients.map((client) => client.shutdown())))
  const Key = { pk: { S: 'a' } }
  const add = { TableName, Key, UpdateExpression: 'ADD n :one', ExpressionAttributeValues: { ':one': { N: '1' } } }
  for (let count = 1; count <= 20; count++) {
    const [writer, reader] = count % 2 ? clients : clients.toReversed()
    await reader.getItem({ TableName, Key }) // fills the cache
    await (count % 4 < 2 ? writer.updateItem(add) : writer.transactWriteItems({ TransactItems: [{ Update: add }] }))
    assert.equal((await reader.getItem({ TableName, Key, ConsistentRead: true })).Item.n.N, `${count}`)
  }
})
