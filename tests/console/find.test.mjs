// Filters, columns, order, downloads and links of the Items tab.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { HANDS, visit } from './visitor.mjs'
import { Server } from './servers.mjs'

const server = await Server.start('--groups', '2')
const HUGE = 10n ** 37n
await server.table('places', { id: 'N' }, Array.from({ length: 200 }, (_, i) => ({
  id: { N: `${i}` }, address: { M: { city: { S: i % 4 ? 'Lima' : 'Oslo' }, floor: { N: `${i % 100}` } } },
  'a.b': { S: `=${i}` }, big: { N: `${HUGE - BigInt(i)}` }, codes: { NS: [`${i}`] }, expires: { N: '4102444800' },
  mixed: i < 100 ? { N: `${i}` } : { S: `${i - 100}` }, list: { L: [{ BOOL: false }, { BOOL: i === 9 }] },
})))
await server.call('UpdateTimeToLive',
  { TableName: 'places', TimeToLiveSpecification: { Enabled: true, AttributeName: 'expires' } })

const open = (t, hand, query = '') =>
  visit(t, `${server.endpoint}/console/#/tables/places/items?${query}`, hand, { timezoneId: 'UTC' })
const isScan = (route) => route.request().headers()['x-amz-target']?.endsWith('.Scan')

async function setFilter(user, number, path, condition, value) {
  await user.type(`Attribute of filter ${number}`, path)
  await user.choose(`Condition of filter ${number}`, condition)
  await user.type(`Value of filter ${number}`, value)
  await user.press('Search')
}

for (const hand of HANDS) {
  test(`${hand}: nested filters fill the page, and reload and Back restore them`, async (t) => {
    const user = await open(t, hand)
    await user.sees('2100-01-01 00:00:00 UTC')
    await user.press('Add filter')
    await setFilter(user, 1, 'address.city', '=', 'Oslo')
    await user.sees(/found (so far|in total), \d{3} read, [\d.]+ read units consumed/)
    await user.sees('Page 1: 25 items')
    await user.press('Add filter')
    await setFilter(user, 2, 'address.floor', '<', '5')
    assert.equal(await user.field('Type of filter 2').locator(':checked').textContent(), 'Auto: Number')
    await user.sees('4 found in total')
    await user.press('Sort by id')
    await user.page.reload()
    await user.seesColumn(2, [0, 4, 100, 104])
    await user.looks('filters')
    await user.choose('Items must match', 'any filter')
    await user.press('Search')
    await user.choose('Page size', '100 per page')
    await user.sees('Page 1: 56 items')
    await user.page.goBack()
    await user.page.goBack()
    await user.seesColumn(2, [0, 4, 100, 104])
    assert.equal(await user.field('Items must match').inputValue(), '')
  })

  test(`${hand}: chosen columns are sorted by all 38 digits and downloaded`, async (t) => {
    const user = await open(t, hand)
    await user.press('Columns (8 of 8)')
    for (const name of ['address', 'codes', 'expires', 'list', 'mixed']) await user.tick(name)
    await user.press('Sort by big')
    await user.sees('Only the 25 items found so far are sorted.')
    await user.looks('columns')
    await user.press('Read and sort all')
    await user.seesColumn(2, Array.from({ length: 25 }, (_, i) => 199 - i))
    await user.press('Search')
    await user.sees('200 found in total')
    for (const name of ['Sort by big', 'Sort by big', 'Search']) await user.press(name) // removes the order
    await user.sees('25 found so far')
    for (const name of ['Sort by big', 'Sort by big']) await user.press(name)
    await user.press('Download')
    await user.looks('download')
    const lines = readFileSync(await user.download('Save file'), 'utf8').trim().split('\r\n')
    assert.deepEqual([lines.length, ...lines.slice(0, 2)], [201, 'id,a.b,big', `0,'=0,${HUGE}`])
    await user.press('Download')
    await user.choose('Format', 'JSON Lines')
    assert.match(readFileSync(await user.download('Save file'), 'utf8'), /^{.*"codes":{"\$NS":\[0\]}/)
  })

  test(`${hand}: a search shows its running count, and is stopped and continued`, async (t) => {
    const user = await open(t, hand, 'f0.path=id&f0.value=-1')
    await user.sees('0 found in total')
    let release
    const released = new Promise((resolve) => { release = resolve })
    await user.page.route(`${server.endpoint}/`, async (route) => {
      if (isScan(route) && route.request().postDataJSON().ExclusiveStartKey) await released
      await route.continue()
    })
    await user.press('Search')
    await user.sees('0 found so far, 25 read')
    await user.press('Stop')
    release()
    await user.sees('0 found so far, 125 read')
    await user.sees('Stopped on page 1')
    await user.press('Continue')
    await user.sees('0 found in total, 200 read')
  })
}

test('filters find dotted names, list elements, set members and values of mixed types', async (t) => {
  const user = await open(t, 'mouse', 'sort=id')
  await user.press('Add filter')
  for (const [path, condition, value, ids] of [
    ['a.b', '=', '=7', [7]], ['codes', 'contains', '8', [8]], ['list[1]', '=', 'true', [9]],
    ['mixed', '=', '10', [10, 110]], ['adress', '=', 'x', []],
  ]) {
    await setFilter(user, 1, path, condition, value)
    await user.seesColumn(2, ids)
  }
  await user.sees('No sampled item has this attribute.')
  await setFilter(user, 1, 'address.floor', '=', 'one')
  assert.equal(await user.field('Type of filter 1').locator(':checked').textContent(), 'Auto: any type')
  await user.choose('Type of filter 1', 'Number')
  await user.press('Search')
  await user.sees('address.floor: "one" is not a number')
  await setFilter(user, 1, 'list[', '=', '1')
  await user.sees('list[ is not a valid path')
})

test('a link cannot put its own text into an expression', async (t) => {
  const user = await open(t, 'mouse', 'f0.path=id&f0.test=size&columns=7&page=x')
  await user.sees('The URL has the unknown condition size.')
})

test('a throttled search continues by itself', async (t) => {
  await server.table('throttled', { id: 'N' }, Array.from({ length: 130 }, (_, i) => ({ id: { N: `${i}` } })))
  const { Table } = await server.call('DescribeTable', { TableName: 'throttled' })
  await server.call('TagResource', { ResourceArn: Table.TableArn, Tags: [
    { Key: 'dynacluster:throughput', Value: 'on' }, { Key: 'dynacluster:refuse-every', Value: '2' },
  ] })
  const user = await visit(t, `${server.endpoint}/console/#/tables/throttled?f0.path=id&f0.value=1`)
  await user.sees('1 found in total, 130 read')
  assert.ok(user.calls.filter((name) => name === 'Scan').length > 4) // the sample and three pages
})

test('rows that leave the page are no longer selected', async (t) => {
  const user = await open(t, 'mouse', 'sort=id')
  await user.tick('Select all')
  const kept = (await user.column(2)).filter((id) => id < 25)
  await user.press('Read and sort all')
  await user.sees('200 found in total')
  await user.press('Delete selected')
  await user.sees(`This permanently deletes ${kept.length} item`)
})

test('a filtered page is refilled after a deletion', async (t) => {
  await server.table('refill', { id: 'N' }, Array.from({ length: 30 }, (_, i) => ({ id: { N: `${i}` } })))
  const user = await visit(t, `${server.endpoint}/console/#/tables/refill?f0.path=id&f0.test=attribute_exists`)
  await user.tick('Select all')
  await user.press('Delete selected')
  await user.confirm('Delete')
  await user.sees('Page 1: 5 items')
})

test('a partly sorted list has the same rows after a reload', async (t) => {
  const user = await open(t, 'mouse', 'page=3')
  await user.sees('75 found so far')
  await user.press('Sort by id')
  await user.sees('Only the 75 items')
  const ids = await user.column(2)
  await user.page.reload()
  await user.seesColumn(2, ids)
})

test('a rejected search cannot be continued', async (t) => {
  const user = await open(t, 'mouse', 'f0.path=id&f0.type=N&f0.test=BETWEEN&f0.value=2&f0.end=1')
  await user.sees('Invalid FilterExpression')
  assert.equal(await user.page.getByRole('button', { name: 'Continue' }).count(), 0)
})
