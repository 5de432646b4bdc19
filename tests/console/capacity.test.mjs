// The Capacity tab and the heat map. Their permissions are tested in doors.test.mjs.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, MARKUP, visit } from './visitor.mjs'
import { Server, until } from './servers.mjs'

const server = await Server.start('--groups', '2')
const MINUTE_MS = 60_000
const NOON = Date.parse('2030-01-01T12:00:00Z') // far from the browser's clock
const PHONE = { viewport: { width: 390, height: 800 } }

const open = (t, path, hand, options) =>
  visit(t, `${server.endpoint}/console/#/${path}`, hand, { timezoneId: 'UTC', ...options })
const panel = (user, name) => user.page.getByRole('region', { name, exact: true })
const put = (TableName, id, sort) =>
  server.post('DynamoDB_20120810.PutItem', { TableName, Item: { id: { S: id }, sort: { S: sort } } })
const tag = (table, Key, Value) => server.call('TagResource', { ResourceArn: table.TableArn, Tags: [{ Key, Value }] })

/** Waits until the first columns of a panel's table have these cells. */
async function hasRows(within, expected) {
  let rows
  const read = async () => {
    rows = await within.locator('tbody tr').evaluateAll((all, width) =>
      all.map((row) => [...row.cells].slice(0, width).map((cell) => cell.textContent)), expected[0].length)
    return JSON.stringify(rows) === JSON.stringify(expected)
  }
  await until(read).catch(() => assert.deepEqual(rows, expected))
}

async function provisionedTable(TableName, units) {
  const throughput = (both) => ({ ReadCapacityUnits: both, WriteCapacityUnits: both })
  await server.call('CreateTable', {
    TableName,
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }, { AttributeName: 'sort', KeyType: 'RANGE' }],
    AttributeDefinitions: ['id', 'sort', 'state'].map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
    ProvisionedThroughput: throughput(units),
    GlobalSecondaryIndexes: [{
      IndexName: 'by-state', KeySchema: [{ AttributeName: 'state', KeyType: 'HASH' }],
      Projection: { ProjectionType: 'ALL' }, ProvisionedThroughput: throughput(7),
    }],
  })
  const describe = async () => (await server.call('DescribeTable', { TableName })).Table
  await until(async () => (await describe()).TableStatus === 'ACTIVE')
  return describe()
}

async function scale(operation, table, request) {
  const response = await server.post(`AnyScaleFrontendService.${operation}`, {
    ServiceNamespace: 'dynamodb', ResourceId: `table/${table}`, ScalableDimension: 'dynamodb:table:WriteCapacityUnits',
    ...request,
  })
  assert.ok(response.ok, await response.text())
}

/** Sets the server's time to 12:00:30, and lets `edits` change the responses of the methods that they name. */
async function atNoon(user, edits) {
  await user.page.route(`${server.endpoint}/`, async (route) => {
    const request = route.request(), target = request.headers()['x-amz-target']
    const response = await server.post(target, request.postDataJSON())
    const json = await response.json()
    edits[target.split('.')[1]]?.(json)
    const headers = { Date: new Date(NOON + 30_000).toUTCString() }
    await route.fulfill({ status: response.status, headers, json })
  })
  await user.page.reload()
}

const minute = (ago, rest) => ({ startMs: String(NOON - ago * MINUTE_MS), ...rest })
const heat = (ago, cells) => minute(ago, { requests: Array.from({ length: 256 }, (_, i) => String(cells[i] ?? 0)) })

for (const hand of HANDS) {
  test(`${hand}: the tab shows the mode, throttled requests and auto scaling of a table and its index`, async (t) => {
    const name = `orders-${hand}`
    const table = await provisionedTable(name, 20)
    await scale('RegisterScalableTarget', name, { MinCapacity: 30, MaxCapacity: 100 })
    await scale('PutScalingPolicy', name, {
      PolicyName: MARKUP, PolicyType: 'TargetTrackingScaling',
      TargetTrackingScalingPolicyConfiguration: {
        TargetValue: 70, ScaleInCooldown: 60,
        PredefinedMetricSpecification: { PredefinedMetricType: 'DynamoDBWriteCapacityUtilization' },
      },
    })
    await scale('PutScheduledAction', name, {
      ScheduledActionName: 'launch', Schedule: 'at(2099-01-01T09:00:00)', ScalableTargetAction: { MinCapacity: 50 },
    })
    await tag(table, 'dynacluster:throughput', 'on')
    await tag(table, 'dynacluster:refuse-every', '3')
    for (let i = 0; i < 9; i++) await put(name, 'a', `${i}`)
    const user = await open(t, `tables/${name}/indexes`, hand)
    await user.follow('Capacity')
    await user.sees('Provisioned capacity, throughput mode on')
    await user.sees("A tag of this table sets the mode. The cluster's mode is off.")
    await user.sees('throttles 1 request in 3')
    await user.sees('0 reads, 3 writes throttled in the last hour.')
    await user.sees('6 units in the last hour')
    await user.unfold('How to change the mode')
    await user.sees('dyna capacity MODE')
    const grid = (label) => user.page.getByRole('group', { name: label, exact: true })
    await hasRows(grid('Bounds'), [['Writes', '30', '100', '30', 'Active']])
    await hasRows(grid('Policies'), [['Writes', MARKUP, '70%', '0 s', '60 s']])
    await hasRows(grid('Scheduled actions'),
      [['Writes', 'launch', 'at(2099-01-01T09:00:00) UTC', '50', 'unchanged', '2099-01-01 09:00:00']])
    assert.match(await grid('Scaling activity').innerText(), /30.*Successful/s)
    await user.choose('Requests', 'Throttled')
    await hasRows(panel(user, 'Top keys'), [['a', '3', '100%']])
    await user.looks('capacity')
    await user.choose('Table or index', 'Index by-state')
    await user.sees('Provisioned: 7')
    await user.sees('Auto scaling is off.')
    await user.sees('No keys were accessed in this period.')
    assert.equal(await grid('Scaling activity').count(), 0)
  })

  test(`${hand}: top keys stay text, and Contributor Insights adds sort keys and past hours`, async (t) => {
    const name = `keys-${hand}`
    await server.table(name, { id: 'S', sort: 'S' })
    await put(name, 'before', '1')
    const user = await open(t, `tables/${name}/capacity`, hand)
    const keys = panel(user, 'Top keys')
    await user.sees('On-demand capacity, throughput mode off')
    await hasRows(keys, [['before', '1', '100%']])
    await user.press('Enable Contributor Insights')
    await user.sees('Contributor Insights records accessed and throttled keys')
    for (const sort of [MARKUP, MARKUP, 'plain']) await put(name, MARKUP, sort)
    await user.press('Refresh keys')
    await hasRows(keys, [[MARKUP, '3', '75%'], ['before', '1', '25%']])
    await user.choose('Period', 'This hour and the previous 24')
    await hasRows(keys, [[MARKUP, '3', '100%']])
    await user.choose('Group by', 'Partition and sort key')
    await hasRows(keys, [[MARKUP, MARKUP, '2'], [MARKUP, 'plain', '1']])
    assert.equal(await user.page.locator('main img').count(), 0)
    await user.looks('top-keys')
    await user.press('Disable Contributor Insights')
    await hasRows(keys, [[MARKUP, '3'], ['before', '1']])
  })

  test(`${hand}: the heat map has a legend and shows the value of a cell`, async (t) => {
    const user = await open(t, 'tables', hand)
    const minutes = [heat(5, { 64: 1600, 65: 400 }), heat(0, { 255: 1 })]
    await atNoon(user, { HeatMap: (map) => Object.assign(map, { minutes }) })
    await user.follow('Heat map')
    await user.sees('Busiest: part 64 at 11:55: 1,600 requests, 80% of that minute')
    assert.deepEqual(await user.page.locator('.legend > :has(.swatch)').allTextContents(),
      ['0', '1–100', '101–200', '201–400', '401–800', '801–1,600'])
    assert.equal(await user.page.getAttribute('.cells.heat3', 'd'), 'M65 5h1v1h-1z')
    const map = user.page.getByRole('application')
    async function read(part, ago, ...keys) {
      const { width, height } = await map.boundingBox()
      const position = { x: width * (part + 0.5) / 256, y: height * (ago + 0.5) / 10 }
      if (hand === 'mouse') await map.hover({ position })
      else for (const key of keys) await user.use(map, key)
    }
    await read(65, 5, 'ArrowRight')
    await user.sees('Part 65 at 11:55: 400 requests, 20% of that minute')
    await read(65, 4, 'ArrowUp')
    await user.sees('Part 65 at 11:56: 0 requests')
    await read(255, 0, 'Shift+ArrowUp', 'End')
    await user.sees('Part 255 at 12:00 (so far): 1 request')
    await user.unfold('As a table')
    await hasRows(user.page, [['12:00 (so far)', '1', '255'], ['11:55', '2,000', '64']])
    await user.looks('heat-map')
  })
}

test('the heat map is filtered by table', async (t) => {
  await server.table('123', { id: 'S', sort: 'S' })
  await server.table('idle', { id: 'S' })
  await put('123', 'a', '1')
  const user = await open(t, 'heat')
  await user.sees('Busiest: part')
  await user.choose('Table', 'idle')
  await user.sees('There were no requests for keys in the last hour.')
  assert.equal(await user.field('Table').locator('option').first().textContent(), 'All tables')
  await user.choose('Table', '123')
  await user.sees(': 1 request, 100% of that minute')
  await server.call('DeleteTable', { TableName: '123' })
  await user.sees('There is no table 123.')
})

test('a missing minute is drawn as zero, and the current minute is not drawn as a drop', async (t) => {
  await provisionedTable('history', 20)
  const user = await open(t, 'tables/history/capacity')
  const used = (ago, units, limit) => minute(ago, { units, replicatedUnits: units / 2, throttled: '0', limit })
  const minutes = [used(4, 600, 10), used(2, 1200, 20), used(1, 1200, 20), used(0, 6, 20)]
  await atNoon(user, {
    CapacityStatus: (status) => Object.assign(status.resources[0].writes.lastHour, { minutes, replicatedUnits: 1503 }),
  })
  const writes = panel(user, 'Writes')
  await user.unfold('As a table', writes)
  await hasRows(writes, [
    ['12:00 (so far)', '6', '–', '20', '3'], ['11:59', '1,200', '20', '20', '600'],
    ['11:58', '1,200', '20', '20', '600'], ['11:57', '0', '0', '10', '0'], ['11:56', '600', '10', '10', '300'],
  ])
  const drawn = []
  for (const key of ['End', ...Array(5).fill('ArrowLeft')]) {
    await writes.getByRole('slider').press(key)
    drawn.unshift((await writes.locator('.values strong').allTextContents()).map((text) => text.split(': ')[1]).join())
  }
  assert.deepEqual(drawn, ['–,–,–', '10,10,5', '0,10,0', '20,20,10', '20,20,10', '–,20,–'])
  assert.equal(await panel(user, 'Reads').getByText('replicated').count(), 0)
  await user.looks('consumption')
})

test('unreachable nodes and groups are named', async (t) => {
  await server.table('partial', { id: 'S' })
  const user = await open(t, 'tables/partial/capacity')
  await atNoon(user, {
    CapacityStatus: (status) => Object.assign(status, { unreachableNodes: ['3'], unreachableGroups: [2] }),
  })
  await user.sees('The counts of unreachable nodes are missing: 3.')
  await user.sees('because these groups did not respond: 2.')
})

test('with the mode off, the tab says what would have been throttled, and fits a phone', async (t) => {
  await provisionedTable('small', 1)
  const Item = { id: { S: 'long-key-'.repeat(50) }, sort: { S: '1' }, text: { S: 'x'.repeat(390_000) } }
  for (let i = 0; i < 2; i++) await server.call('PutItem', { TableName: 'small', Item })
  const user = await open(t, 'tables/small/capacity', 'mouse', PHONE)
  await panel(user, 'Writes').getByText(/\d+ units would have been throttled/).waitFor()
  await panel(user, 'Reads').getByText('Nothing would have been throttled.').waitFor()
  await user.sees('long-key-')
  await user.sees('Busiest: part')
  await user.looks('capacity-phone')
  assert.equal(await user.page.evaluate(() => document.documentElement.scrollWidth), PHONE.viewport.width)
})
