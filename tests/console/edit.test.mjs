// The item editor, and the changes that a stream shows.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, MARKUP, visit } from './visitor.mjs'
import { Server } from './servers.mjs'

const server = await Server.start()
const DIGITS = '12345678901234567890123456789012345678'

async function open(t, hand, name, items, tab = 'items') {
  await server.table(name, { id: 'N' }, items)
  return visit(t, `${server.endpoint}/console/#/tables/${name}/${tab}`, hand)
}

for (const hand of HANDS) {
  test(`${hand}: a new item with a number key keeps its values in all views, and is duplicated`, async (t) => {
    const user = await open(t, hand, `views-${hand}`)
    await user.openEditor()
    await user.press('Edit as JSON')
    await user.sees('"id": 0')
    await user.type('JSON', `{"id": 1, "m": {"n": 0.${DIGITS}, "b": {"$B": "AP8="}}, "s": {"$NS": [${DIGITS}]},`
      + ` "text": ${JSON.stringify(`${MARKUP}\r\n`)}}`)
    await user.press('Edit as DynamoDB JSON')
    await user.sees(`"N": "0.${DIGITS}"`)
    await user.press('Edit as form')
    await user.looks('editor-form')
    await user.press('Edit as JSON')
    await user.looks('editor-json')
    await user.confirm('Save')
    await user.sees('Created the item 1.')
    assert.match(await user.field('Last change').innerText(), new RegExp(`"n": 0.${DIGITS}`))
    await user.looks('saved')
    await user.press('Edit 1')
    await user.press('Duplicate')
    await user.press('Edit as form')
    await user.press('Save')
    await user.sees('An item with this key already exists. Change id.')
    await user.type('Value of id', '2')
    await user.confirm('Save')
    await user.sees('Page 1: 2 items')
    const rest = { m: { M: { n: { N: `0.${DIGITS}` }, b: { B: 'AP8=' } } }, s: { NS: [DIGITS] } }
    assert.deepEqual((await server.items(`views-${hand}`)).sort((a, b) => a.id.N - b.id.N),
      ['1', '2'].map((N) => ({ id: { N }, ...rest, text: { S: `${MARKUP}\r\n` } })))
  })

  test(`${hand}: errors name the field, and nothing is saved`, async (t) => {
    const user = await open(t, hand, `errors-${hand}`)
    await user.openEditor()
    await user.press('Edit as JSON')
    for (const [json, message] of [
      ['{"id": "1"}', 'id: this key of the table must be a non-empty Number'],
      [`{"id": 1, "a": {"b": [0, ${DIGITS}9]}}`, 'a.b[1]: a number can have at most 38 significant digits'],
      ['{"id": 1e126}', 'id: the magnitude of a number'],
      ['{"id": 1, "s": {"$SS": []}}', 's: a set cannot be empty'],
      ['{"id": 1, "s": {"$NS": [1, 1.0]}}', 's: a set cannot contain the same member twice'],
      ['{"id": 1, "b": {"$B": "?"}}', 'b: "?" is not Base64'],
      ['{"id": 1, "a": {"b": 1, "b": 2}}', 'Line 1, column 25: a.b appears twice'],
      ['{"id": 1, "a": {"city": Oslo}}', 'Line 1, column 25: the JSON is invalid after the name a.city'],
    ]) {
      await user.type('JSON', json)
      await user.press('Save')
      await user.sees(message)
    }
    assert.deepEqual(await server.items(`errors-${hand}`), [])
  })

  test(`${hand}: the stream shows what a MODIFY changed`, async (t) => {
    const item = (city, rest) => ({ id: { N: '1' }, address: { M: { city: { S: city }, zip: { S: '1' } } }, ...rest })
    const before = item('Oslo', { gone: { BOOL: true }, set: { SS: ['a', 'b'] } })
    const user = await open(t, hand, `stream-${hand}`, [before], 'stream')
    await user.press('Turn stream on')
    await user.sees('Live: 0 changes')
    const Item = item(MARKUP, { count: { N: '2' }, set: { SS: ['b', 'a'] } })
    await server.call('PutItem', { TableName: `stream-${hand}`, Item })
    await user.sees('MODIFY')
    assert.deepEqual(await user.page.locator('.diff li').allTextContents(),
      [`address.city: "Oslo" → ${JSON.stringify(MARKUP)}`, 'count added: 2', 'gone removed: true'])
    await user.looks('modify')
    await user.page.reload()
    await user.sees('Live: 0 changes')
    await user.press('Show earlier changes')
    await user.sees('count added: 2')
  })
}

test('Escape keeps an edited item, and an added attribute gets the focus', async (t) => {
  const user = await open(t, 'keyboard', 'escape')
  await user.openEditor()
  await user.type('Value of id', '1')
  await user.keys.press('Escape')
  await user.press('Add attribute')
  await user.keys.insertText('name')
  await user.confirm('Save')
  assert.deepEqual(await server.items('escape'), [{ id: { N: '1' }, name: { S: '' } }])
})

test('Back asks before it discards JSON that was typed over several lines', async (t) => {
  const user = await open(t, 'mouse', 'back', [], 'stream')
  await user.follow('Items')
  await user.openEditor()
  await user.press('Edit as JSON')
  await user.type('JSON', ' ')
  await user.keys.type('{\n"a": [\n"b"\n],\n"id": 1\n}')
  const asked = user.page.waitForEvent('dialog').then((question) => question.dismiss())
  await user.page.evaluate(() => history.back())
  await asked
  await user.confirm('Save')
  assert.match(await user.field('Last change').innerText(), /{\s+"id": 1,\s+"a": \[\s+"b"/)
})
