// An item's history and the rewind, on the Backups tab.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, MARKUP, visit } from './visitor.mjs'
import { Server, until } from './servers.mjs'
import { grid, hasRows, intercept } from './views.mjs'

const server = await Server.start('--groups', '2')
const ZONE = 'Asia/Tokyo', ZONE_OFFSET_MS = 9 * 3600_000

const open = (t, table, hand, query = '') =>
  visit(t, `${server.endpoint}/console/#/tables/${table}/backups${query}`, hand, { timezoneId: ZONE })
const put = (TableName, id, state) =>
  server.call('PutItem', { TableName, Item: { id: { S: id }, state: { S: state } } })
const remove = (TableName, Key) => server.call('DeleteItem', { TableName, Key })
const states = async (table) => Object.fromEntries((await server.items(table)).map((one) => [one.id.S, one.state.S]))
/** The field omits zero seconds. */
const enter = (user, label, ms) => user.field(`${label} (${ZONE})`)
  .fill(new Date(ms + ZONE_OFFSET_MS).toISOString().slice(0, 19).replace(/:00$/, ''))

async function nextSecond() {
  const ms = Math.floor(Date.now() / 1000) * 1000 + 1000
  await until(() => Date.now() > ms)
  return ms
}

async function record(TableName) {
  await server.call('UpdateContinuousBackups',
    { TableName, PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true } })
  await until(async () => (await server.call('DescribeContinuousBackups', { TableName }))
    .ContinuousBackupsDescription.PointInTimeRecoveryDescription.EarliestRestorableDateTime * 1000 < Date.now())
}

/** In the window, one item is created, two are changed and one is deleted. MARKUP is then written again. */
async function damagedTable(name) {
  await server.table(name, { id: 'S' })
  for (const id of ['changed', 'deleted', MARKUP]) await put(name, id, 'good')
  await record(name)
  const from = await nextSecond()
  for (const id of ['created', 'changed', MARKUP]) await put(name, id, 'bad')
  await remove(name, { id: { S: 'deleted' } })
  const to = await nextSecond()
  await put(name, MARKUP, 'later')
  return { from, to, query: `?from=${from}&to=${to}` }
}

for (const hand of HANDS) {
  test(`${hand}: the history of a deleted item shows what each version changed`, async (t) => {
    const TableName = `history-${hand}`, Key = { id: { S: MARKUP }, n: { N: '1' } }
    const digits = '12345678901234567890123456789012345678'
    await server.table(TableName, { id: 'S', n: 'N' }, [{ ...Key, price: { N: '1' } }])
    const user = await open(t, TableName, hand)
    await user.sees('Changes are not recorded, because point-in-time recovery is off.')
    await user.press('Turn it on and keep 35 days')
    await user.sees('See each version of an item')
    const rest = { L: [{ NULL: true }, { BOOL: false }, { B: 'YQ==' }, { SS: ['a'] }, { NS: ['2'] }, { M: {} }] }
    await server.call('PutItem', { TableName, Item: { ...Key, price: { N: digits }, [MARKUP]: rest } })
    await remove(TableName, Key)
    await user.type('id (String)', MARKUP)
    await user.type('n (Number)', 'one')
    await user.press('Show history')
    await user.page.getByRole('alert').getByText(/^n: /).waitFor()
    await user.type('n (Number)', '1')
    await user.press('Show history')
    await user.sees('2 changes from')
    const versions = grid(user, 'Versions')
    assert.deepEqual(await versions.locator('strong').allTextContents(), ['Deleted', 'Changed', 'Before'])
    const [added, changed] = await versions.locator('tr:nth-child(2) li').allTextContents()
    assert.ok(added.endsWith(' added: [null, false, YQ==, <<"a">>, <<2>>, {}]'), added)
    assert.equal(changed, `price: 1 → ${digits}`)
    await user.unfold('Whole item', versions.locator('tr:nth-child(3)'))
    await user.sees('"price": 1')
    await user.looks('item-history')
    await server.call('PutItem', { TableName, Item: Key })
    await user.press('Refresh')
    await versions.getByText('Created').waitFor()
    await user.confirm('Close')
  })

  test(`${hand}: a rewind is previewed, confirmed and reported`, async (t) => {
    const name = `orders-${hand}`, { from, to } = await damagedTable(name)
    const user = await open(t, name, hand)
    await enter(user, 'From', to)
    await enter(user, 'To', from)
    await user.press('Preview')
    await user.sees('Choose a start that is before its end.')
    await enter(user, 'From', from)
    await enter(user, 'To', to)
    await user.press('Preview')
    await user.sees('In this window, 1 item was created, 2 changed and 1 deleted.')
    await user.sees('including good ones. You cannot widen the window later')
    await user.unfold('Items to restore')
    await grid(user, 'Items to restore').getByText('created').first().waitFor()
    await user.looks('rewind-preview')
    await user.press('Rewind this window')
    await user.looks('rewind-confirmation')
    assert.deepEqual(await states(name), { created: 'bad', changed: 'bad', [MARKUP]: 'later' })
    await user.page.getByRole('checkbox', { name: /left alone/ }).check()
    await user.confirm('Rewind 3 items')
    await user.sees('The rewind has ended, and has left 1 item alone.')
    assert.deepEqual(await states(name), { changed: 'good', deleted: 'good', [MARKUP]: 'later' })
    await user.page.reload()
    await hasRows(grid(user, 'Outcomes'),
      [['3', 'Back as before the window'], ['1', 'Left alone: written again after the window']])
    await hasRows(grid(user, 'Items that are left alone'), [[MARKUP, 'changed']])
    await grid(user, 'Latest rewinds').getByText('completed').waitFor()
    assert.equal(await user.page.getByRole('button', { name: 'Rewind this window' }).count(), 0)
    await user.looks('rewind-report')
    await user.press(`History of ${MARKUP}`)
    await user.sees('state: "bad" → "later"')
  })

  test(`${hand}: a rewind is aimed with a filter and attributes, and shows a sample`, async (t) => {
    const TableName = `aimed-${hand}`
    const write = (id, price, stock) =>
      server.call('PutItem', { TableName, Item: { id: { S: id }, price: { N: price }, stock: { N: stock } } })
    await server.table(TableName, { id: 'S' })
    for (const id of ['zeroed', 'raised']) await write(id, '10', '1')
    await record(TableName)
    const from = await nextSecond()
    await Promise.all([write('zeroed', '0', '2'), write('raised', '11', '2')])
    const user = await open(t, TableName, hand, `?from=${from}&to=${await nextSecond()}`)
    await write('zeroed', '0', '3')
    await user.type('Only these attributes', 'price, prize')
    await user.type('Filter', '#p = :zero')
    await user.type('Filter values', '{":zero"')
    await user.press('Preview')
    await user.page.getByRole('alert').getByText(/^Filter values: /).waitFor()
    await user.type('Filter values', '{":zero": 0}')
    await user.type('Filter names', '{"#p": "price"}')
    await user.press('Preview')
    await hasRows(grid(user, 'Sample'), [['zeroed', 'price: 0 → 10']])
    await user.sees('no top-level attribute named prize')
    await user.looks('rewind-aimed')
    await user.press('Rewind this window')
    await user.confirm('Rewind 1 item')
    await user.sees('The rewind is complete.')
    await user.page.reload()
    await user.sees('The rewind is complete.')
    await grid(user, 'Latest rewinds').getByText('price, prize of the items with #p = :zero').waitFor()
    assert.deepEqual((await server.items(TableName)).map((one) => `${one.id.S} ${one.price.N} ${one.stock.N}`).sort(),
      ['raised 11 2', 'zeroed 10 3'])
  })

  test(`${hand}: a version of the history is restored, unless the item changes meanwhile`, async (t) => {
    const { query } = await damagedTable(`version-${hand}`), name = `version-${hand}`
    const user = await open(t, name, hand, query)
    const question = user.page.locator('dialog[aria-label="Restore this version?"]')
    for (const id of ['changed', 'deleted']) {
      await user.type('id (String)', id)
      await user.press('Show history')
      await user.press('Restore this version from before these changes')
      await user.sees(id === 'changed' ? 'state: "bad" → "good"' : 'is created again')
      await put(name, id, 'other')
      await user.press('Restore')
      await user.sees('another client has changed the item')
      await user.press('Cancel')
      await question.waitFor({ state: 'detached' })
      await user.press('Restore this version from before these changes')
      await user.sees('state: "other" → "good"')
      await user.looks('restore-version')
      await user.press('Restore')
      await user.sees('The version is restored.')
      await question.waitFor({ state: 'detached' })
      await user.confirm('Close')
    }
    assert.deepEqual(await states(name), { created: 'bad', changed: 'good', deleted: 'good', [MARKUP]: 'later' })
  })
}

test('editing a time ends the preview, and a global table needs consent', async (t) => {
  const { from, to, query } = await damagedTable('global')
  const user = await open(t, 'global', 'mouse', query), begun = []
  await intercept(user, server, {
    ReadAimedRewind: (summary) => { summary.isGlobal = true },
    BeginRewind: (_, request) => { begun.push(request) },
  })
  await user.sees('Nothing has been changed yet.')
  await enter(user, 'To', to + 1000)
  await user.page.getByRole('button', { name: 'Rewind this window' }).waitFor({ state: 'detached' })
  await enter(user, 'To', to)
  await user.press('Preview')
  await user.press('Rewind this window')
  await user.press('Rewind 3 items')
  await user.page.getByRole('checkbox', { name: /another region/ }).check()
  await user.page.getByRole('checkbox', { name: /left alone/ }).check()
  await user.confirm('Rewind 3 items')
  assert.deepEqual(begun, [{ tableName: 'global', fromMs: from, toMs: to, allowsGlobal: true, allowsPartial: true }])
})

test("a rewind's progress, delay and failure are shown, and it can be repeated", async (t) => {
  const { from, to, query } = await damagedTable('failing')
  const { TableId } = (await server.call('DescribeTable', { TableName: 'failing' })).Table
  const job = {
    id: { createdAtMs: `${to}`, number: 255 }, phase: 'JOB_PHASE_RUNNING', table: { tableUuid: TableId },
    rewind: { fromMs: `${from}`, toMs: `${to}` }, delay: 'A transaction has locked an item.', failureMessage: '',
    parts: [{ isDone: true, items: '1200' }, { isDone: false, items: '34' }],
  }
  const user = await open(t, 'failing', 'mouse', query)
  await intercept(user, server, { ListJobs: (list) => { list.jobs.push(job) } })
  await user.sees('Rewinding: 1,234 items so far, 1 of 2 ranges done.')
  await user.sees('Waiting: A transaction has locked an item.')
  await user.sees(`dyna backup cancel 0${to}-000000ff`)
  await user.looks('rewind-progress')
  Object.assign(job, { phase: 'JOB_PHASE_FAILED', failureMessage: MARKUP })
  await user.sees(`The rewind failed: ${MARKUP}`)
  assert.equal(await user.page.getByText('The rewind has ended').count(), 0)
  await user.press('Rewind this window')
  await user.page.getByRole('checkbox', { name: /left alone/ }).check()
  await user.confirm('Rewind 3 items')
  await user.sees('The rewind has ended, and has left 1 item alone.')
})

test('a window outside the journal is rejected, and a slow preview gives the command for dyna', async (t) => {
  await server.table('slow', { id: 'S' })
  await record('slow')
  const user = await open(t, 'slow', 'mouse', '?from=1000&to=2500')
  await user.sees('The journal reaches from')
  await intercept(user, server, { ReadAimedRewind: () => user.page.clock.setFixedTime(Date.now() + 25_000) })
  await user.sees('dyna table rewind slow --from 1970-01-01T00:00:01Z --to 1970-01-01T00:00:02.500Z')
})

test("a history waits for the table's first copy", async (t) => {
  await server.table('copying', { id: 'S' })
  await record('copying')
  await put('copying', 'a', 'new')
  const user = await open(t, 'copying')
  let refusal = 'The first base copy of copying is not complete.'
  await intercept(user, server, { ReadHistory: (history) => { history.refusal ||= refusal } })
  await user.type('id (String)', 'a')
  await user.press('Show history')
  await user.sees('can be read when the first copy of the table is complete')
  refusal = ''
  await user.sees('1 change from')
})

test('a long history shows its latest changes first, and the earlier ones on request', async (t) => {
  await server.table('busy', { id: 'S' })
  await record('busy')
  for (let i = 0; i < 102; i++) await put('busy', 'a', `${i}`)
  const user = await open(t, 'busy')
  await user.type('id (String)', 'a')
  await user.press('Show history')
  await user.sees('Not shown: 2 earlier changes.')
  assert.equal(await grid(user, 'Versions').locator('li').first().textContent(), 'state: "100" → "101"')
  await user.press('Show earlier changes')
  await grid(user, 'Versions').getByText('Created').waitFor()
})
