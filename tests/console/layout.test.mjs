// What is in view on a laptop's screen, what Enter does in a field, and the colour of warnings.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, MARKUP, visit } from './visitor.mjs'
import { Server } from './servers.mjs'

const server = await Server.start()
const LAPTOP = { viewport: { width: 1366, height: 800 } }
const open = (t, path, hand = 'mouse') => visit(t, `${server.endpoint}/console/#/${path}`, hand, LAPTOP)
const button = (user, name) => user.page.getByRole('button', { name, exact: true })

const LONG = `TENANT#${'0123456789abcdef'.repeat(50)}`
await server.table('production-orders-and-customers', { partition_key: 'S', sort_key: 'S' },
  Array.from({ length: 30 }, (_, i) => ({
    partition_key: { S: `${LONG}#CUSTOMER#${i % 3}` }, sort_key: { S: `${'注文'.repeat(100)}#ORDER#${i}` },
    gsi1: { S: LONG }, state: { S: 'open' },
  })), { 'a-global-secondary-index-with-a-long-name': { gsi1: 'S', sort_key: 'S' }, 'by-state': { state: 'S' } })
const lines = { L: Array(4).fill({ M: { sku: { S: 'x' }, count: { N: '1' }, price: { N: '1' } } }) }
const fields = Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`f${i}`, { S: 'a' }]))
await server.table('orders', { id: 'S' }, [{ id: { S: 'a' }, lines, ...fields }])

for (const hand of HANDS) {
  test(`${hand}: the first row starts above 320 pixels, and long keys leave room for other columns`, async (t) => {
    const user = await open(t, 'tables/production-orders-and-customers', hand)
    await user.sees('Page 1: 25 items')
    await user.sees('a disk failure loses data')
    await user.page.getByRole('link', { name: 'orders', exact: true }).waitFor()
    const row = user.page.locator('tbody tr').first(), { y } = await row.boundingBox()
    t.diagnostic(`the first row starts at ${y} px`)
    assert.ok(y < 320, `${y}`)
    const cells = await row.locator('td').evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()))
    assert.ok(cells.every((cell) => cell.width < 380), JSON.stringify(cells))
    assert.ok(cells[4].right <= 1366, 'the attribute after three long keys is in view')
    assert.match((await user.column(2))[0], /^TENANT#.*….*#CUSTOMER#\d$/)
    assert.ok((await row.locator('bdi').first().getAttribute('title')).startsWith(LONG))
    assert.ok((await button(user, 'Next').boundingBox()).y < 780)
    await user.looks('long-keys')
    await user.use(row.getByRole('checkbox'), 'Space')
    await user.press('Duplicate selected')
    await user.sees('Give the copy its own key.')
    assert.equal(await user.page.getByRole('dialog').evaluate((one) => one.scrollWidth - one.clientWidth), 0)
    await user.looks('long-keys-editor')
  })

  test(`${hand}: Save stays in view for a large item, in each view and with an error`, async (t) => {
    const user = await open(t, 'tables/orders', hand)
    await user.press('Edit a')
    assert.ok((await button(user, 'Save').boundingBox()).y < 760)
    await user.looks('large-item')
    await user.choose('Type of f0', 'Number')
    await user.use(user.field('Value of f0'), 'End')
    await user.keys.press('Enter')
    await user.sees('f0: "a" is not a number')
    await user.seesDialogButtons()
    await user.choose('Type of f0', 'String')
    await user.press('Edit as DynamoDB JSON')
    await user.field('DynamoDB JSON').waitFor()
    await user.seesDialogButtons()
  })
}

test('the buttons that stay in view never cover the focused control', async (t) => {
  const starts = { 'orders/items?pk=a': 'Value of f0', 'production-orders-and-customers': 'Select all' }
  for (const [path, start] of Object.entries(starts)) {
    const user = await open(t, `tables/${path}`, 'keyboard')
    await user.field(start).focus()
    for (let tabs = 0; tabs < 50; tabs++) {
      await user.keys.press('Tab')
      assert.ok(await user.page.evaluate(() => {
        const { x, y, width, height } = document.activeElement.getBoundingClientRect()
        return document.activeElement.contains(document.elementFromPoint(x + width / 2, y + height / 2))
      }), `${path}: after ${tabs} tabs`)
    }
  }
})

test('Create stays in view for a table with many indexes', async (t) => {
  const user = await open(t, 'tables')
  await user.press('Create table')
  for (let i = 0; i < 4; i++) await user.press('Add GSI')
  await user.looks('many-indexes')
})

test('Enter saves an item, and never adds a line break to a key or a value on one line', async (t) => {
  await server.table('enter', { id: 'S' }, [], { 'by-owner': { owner: 'S' } })
  const user = await open(t, 'tables/enter')
  for (const [id, name, key] of [['a', '', 'Enter'], ['b', '', 'Shift+Enter'], ['c', 'owner', 'Shift+Enter'],
    ['d', 'note', 'Enter']]) {
    await user.openEditor()
    await user.type('Value of id', id)
    if (name) {
      await user.press('Add attribute')
      await user.type('Name 2', name)
      await user.type(`Value of ${name}`, MARKUP)
    }
    await user.keys.press(key)
    await user.sees(`Created the item ${id}.`)
  }
  assert.deepEqual((await server.items('enter')).sort((a, b) => a.id.S.localeCompare(b.id.S)), [
    { id: { S: 'a' } }, { id: { S: 'b' } }, { id: { S: 'c' }, owner: { S: MARKUP } },
    { id: { S: 'd' }, note: { S: MARKUP } },
  ])

  await user.press('Edit d')
  await user.type('Value of note', 'one')
  for (const key of ['Shift+Enter', '2', 'Enter', '3', 'Control+Enter']) await user.keys.press(key)
  await user.sees('Saved the item d.')
  assert.equal((await server.items('enter')).find((item) => item.note).note.S, 'one\n2\n3')
  await user.type('Value of id', 'c')
  await user.keys.press('Enter')
  await user.seesColumn(2, ['c'])
  await user.openEditor()
  await user.type('Value of id', 'pasted\n')
  await user.sees('This key contains a line break.')
})

test('warnings do not have the colour of success', async (t) => {
  const user = await open(t, 'partiql')
  assert.equal(await user.toneOf('a disk failure loses data'), 'warn')
  for (const [statement, text, tone] of [
    ["UPDATE orders SET f1 = 'b' WHERE id = 'a'", 'Updated the item', 'good'],
    ["DELETE FROM orders WHERE id = 'missing'", 'Nothing changed', 'warn'],
  ]) {
    await user.type('Statement', statement)
    await user.press('Run')
    assert.equal(await user.toneOf(text), tone)
  }
})
