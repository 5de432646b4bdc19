// The PartiQL page.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, visit } from './visitor.mjs'
import { Server } from './servers.mjs'

const server = await Server.start()
await server.table('city-list', { id: 'N' }, Array.from({ length: 150 }, (_, i) =>
  ({ id: { N: `${i}` }, address: { M: { city: { S: `c${i}` } } } })))

const open = (t, hand, statement = '') =>
  visit(t, `${server.endpoint}/console/#/partiql?${new URLSearchParams({ statement })}`, hand)

async function run(user, statement) {
  await user.type('Statement', statement)
  await (user.hand === 'mouse' ? user.press('Run') : user.keys.press('Control+Enter'))
}

for (const hand of HANDS) {
  test(`${hand}: names are completed, and a full scan runs only after a warning`, async (t) => {
    const user = await open(t, hand)
    await user.type('Statement', 'SELECT * FROM ')
    for (const [typed, name] of [['c', 'city-list'], [' WHERE ad', 'address'], ['.', 'city']]) {
      await user.keys.insertText(typed)
      const option = user.page.locator('.cm-tooltip:not(.cm-tooltip-autocomplete-disabled) li', { hasText: name })
      await option.waitFor()
      await (hand === 'mouse' ? option.click() : user.keys.press('Enter'))
    }
    await user.keys.insertText(" = 'c77'")
    await user.sees(`SELECT * FROM "city-list" WHERE "address"."city" = 'c77'`)
    const colourOf = (text) => user.page.getByText(text, { exact: true }).evaluate((one) => getComputedStyle(one).color)
    assert.notEqual(await colourOf('SELECT'), await colourOf("'c77'"))
    await user.press('Run')
    await user.sees('This statement is a full scan of city-list, which has 150 items')
    assert.ok(!user.calls.includes('ExecuteStatement'))
    await user.looks('scan-warning')
    await user.press('Run the full scan')
    await user.sees('1 found in total')
    await user.seesColumn(1, [77])
    await user.looks('partiql')
  })

  test(`${hand}: an error has its position, and the history survives a reload`, async (t) => {
    const user = await open(t, hand), select = 'SELECT * FROM "city-list" WHERE id = 5'
    await run(user, select)
    await user.seesColumn(1, [5])
    await user.page.reload()
    await user.seesColumn(1, [5])
    await run(user, 'SELECT * FORM "city-list"')
    await user.sees(/Line 1, column 10: .*Expected FROM/)
    assert.equal(await user.page.textContent('.cm-lintRange-error'), 'FORM')
    await user.unfold('History')
    await user.looks('partiql-error')
    await user.press(select)
    await user.press('Run')
    await user.seesColumn(1, [5])
  })

  test(`${hand}: writes say what they changed`, async (t) => {
    await server.table(hand, { id: 'S' })
    const user = await open(t, hand)
    for (const [statement, summary, changes] of [
      [`INSERT INTO ${hand} VALUE {'id': 'a', 'n': 1}`, 'Inserted the item a', ['id added: "a"', 'n added: 1']],
      [`UPDATE ${hand} SET n = n + 1 WHERE id = 'a'`, 'Updated the item a', ['n: 1 → 2']],
      [`UPDATE ${hand} SET n = 2 WHERE id = 'a'`, 'already had these values', []],
      [`DELETE FROM ${hand} WHERE id = 'b'`, 'Nothing changed: there is no item b', []],
      [`DELETE FROM ${hand} WHERE id = 'a'`, 'Deleted the item a', ['id removed: "a"', 'n removed: 2']],
    ]) {
      await run(user, statement)
      await user.sees(summary)
      assert.deepEqual(await user.page.locator('.diff li').allTextContents(), changes)
    }
    await user.looks('partiql-write')
  })
}

test('U19: a link does not run a write', async (t) => {
  const user = await open(t, 'mouse', '/* SELECT */ DELETE FROM "city-list" WHERE id = 1')
  await user.sees('This statement changes data.')
  assert.ok(!user.calls.includes('ExecuteStatement'))
})

test('common mistakes get a hint', async (t) => {
  const user = await open(t, 'mouse')
  for (const [statement, hint] of [
    ['SELECT * FROM city-list', 'with a hyphen in double quotes'],
    ['SELECT * FROM "city-list" LIMIT 5', 'PartiQL has no LIMIT'],
    ['SELECT COUNT(*) FROM "city-list"', 'no aggregate functions'],
    ['SELECT * FROM "city-list" WHERE address.city = "c1"', 'Put a string value in single quotes'],
    ['UPDATE "city-list" SET n = 1 WHERE id = -1', 'Use INSERT to create it'],
    ['UPDATE "city-list" SET n = 1 WHERE id = 1 AND n = 2', 'does not match the WHERE clause'],
  ]) {
    await run(user, statement)
    await user.sees(hint)
  }
})
