// The controls for capacity, deleted tables, rewinds and patterns on a server that requires credentials.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { visit } from './visitor.mjs'
import { createKey, dyna, folder, startLab } from './servers.mjs'
import { grid, hasRows } from './views.mjs'

await startLab('--auth', '--zones', '1', '--port', '15480')
const CONSOLE = 'https://127.0.0.1:15481/console/#'
const Statement = [
  { Effect: 'Allow', Action: ['dynamodb:Describe*', 'dynamodb:List*', 'dynamodb:UpdateTable'], Resource: '*' },
  { Effect: 'Allow', Action: ['dynacluster:CapacityStatus', 'dynacluster:ReadRewind'], Resource: '*' },
  { Effect: 'Allow', Action: 'dynacluster:AccessPatterns', Resource: 'arn:aws:dynamodb:*:*:table/orders' },
]
writeFileSync(`${folder}/limited.json`, JSON.stringify({ Version: '2012-10-17', Statement }))
await dyna('policies', 'create', 'limited', 'limited.json')
const administrator = await createKey('operator', 'AdministratorAccess'), limited = await createKey('app', 'limited')

async function signIn(t, key) {
  const user = await visit(t, `${CONSOLE}/tables`)
  await user.signIn(key)
  await user.sees('Create table')
  return user
}

/** Sends a request with the page's own signature. */
const call = (user, operation, request) => user.page.evaluate(
  async ([name, body]) => (await import('/console/api.js')).dynamo(name, body), [operation, request])

test('an administrator may use the controls, and each names the permission that another user lacks', async (t) => {
  const operator = await signIn(t, administrator), TableName = 'orders'
  await call(operator, 'CreateTable', {
    TableName, KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    ProvisionedThroughput: { ReadCapacityUnits: 5, WriteCapacityUnits: 5 },
  })
  await operator.page.goto(`${CONSOLE}/tables/orders/capacity`)
  await operator.press('Turn on auto scaling')
  await operator.choose('Scaling of writes', 'Track a target utilization')
  await operator.confirm('Save')
  await hasRows(grid(operator, 'Bounds'), [['Writes', '5', '50']])
  await operator.follow('Backups')
  await operator.press('Turn it on and keep 35 days')
  await operator.sees('See each version of an item')
  const from = Date.now()
  await dyna('query', "INSERT INTO orders VALUE {'id': 'a'}") // the console's own requests have no pattern
  const window = `${CONSOLE}/tables/orders/backups?from=${from}&to=${Date.now() + 1}`

  const user = await signIn(t, limited)
  await user.page.goto(`${CONSOLE}/tables/orders/capacity`)
  await user.press('Edit auto scaling')
  await user.type('Target utilization (%)', '50')
  await user.sees('Requires application-autoscaling:PutScalingPolicy')
  await user.confirm('Cancel')
  await user.page.goto(window)
  await user.sees('Requires dynacluster:ReadHistory')
  await user.sees('Requires dynacluster:BeginRewind')
  await user.page.goto(`${CONSOLE}/tables/orders/patterns`)
  await user.sees('1 request in 1 pattern')
  await user.sees('Requires dynacluster:ResetPatterns')
  await user.page.goto(`${CONSOLE}/patterns`)
  await user.sees('This requires the permission dynacluster:AccessPatterns on table/*.')
  await user.page.goto(`${CONSOLE}/requests`)
  await user.sees('This requires the permission dynacluster:RecentRequests.')

  await operator.page.goto(window)
  await operator.press('Rewind this window')
  await operator.confirm('Rewind 1 item')
  await operator.sees('The rewind is complete.')
  assert.deepEqual((await call(operator, 'Scan', { TableName, ConsistentRead: true })).Items, [])
})
