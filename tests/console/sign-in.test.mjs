// Signing in through an OpenID Connect provider.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { CLIENT, startProvider } from './provider.mjs'
import { HANDS, MARKUP, visit } from './visitor.mjs'
import { dyna, folder, startLab } from './servers.mjs'

const CONSOLE = 'https://127.0.0.1:15471/console/'
await startLab('--auth', '--zones', '1', '--port', '15470')
const issuer = await startProvider(CONSOLE, { ann: ['dev', 'ops'], [MARKUP]: ['dev'] })
const name = new URL(issuer.url).host, BUTTON = `Sign in with ${name}`
await dyna('providers', 'create', issuer.url, '--issuer-ca', issuer.authority, '--console-client', CLIENT,
  '--console-role', 'operators')
writeFileSync(`${folder}/trust.json`, JSON.stringify({ Version: '2012-10-17', Statement: {
  Effect: 'Allow', Action: 'sts:AssumeRoleWithWebIdentity',
  Principal: { Federated: `arn:aws:iam::000000000000:oidc-provider/${name}` },
  Condition: { 'ForAnyValue:StringEquals': { [`${name}:groups`]: 'ops' } },
} }))
await dyna('roles', 'create', 'operators', '--policy', 'AmazonDynamoDBFullAccess', '--trust', 'trust.json')
await dyna('table', 'create', 'notes', '--key', 'pk:S')
await dyna('query', "INSERT INTO notes VALUE {'pk': 'a', 'note': 'first'}")

function open(t, person, hand = 'mouse', path = '#/tables/notes') {
  issuer.person = person
  return visit(t, CONSOLE + path, hand, { provider: issuer.url })
}

for (const hand of HANDS) {
  test(`${hand}: a member of the group signs in and edits an item`, async (t) => {
    const user = await open(t, 'ann', hand)
    await user.sees(BUTTON)
    await user.looks('sign-in-provider')
    await user.press(BUTTON)
    await user.sees('ann@a.test as operators')
    assert.equal(user.page.url(), `${CONSOLE}#/tables/notes`)
    await user.press('Edit a')
    await user.type('Value of note', `by ${hand}`)
    await user.confirm('Save')
    assert.match(await dyna('query', 'SELECT * FROM notes'), new RegExp(`by ${hand}`))
  })
}

test('a non-member sees why access is denied, and markup in the subject stays text', async (t) => {
  const user = await open(t, MARKUP)
  await user.press(BUTTON)
  await user.sees(`does not meet the condition on ${name}:groups`)
  await user.sees(MARKUP)
  assert.equal(await user.page.locator('main img').count(), 0)
  await user.looks('sign-in-denied')
})

test('an expired session offers to sign in again, and returns to the same page', async (t) => {
  const user = await open(t, 'ann')
  await user.press(BUTTON)
  await user.sees('ann@a.test as operators')
  await user.page.route(new URL('/', CONSOLE).href,
    (route) => route.fulfill({ status: 400, json: { __type: 'com.amazon#ExpiredTokenException' } }))
  await user.page.evaluate(() => { location.hash = '#/partiql' }) // a poll may remove the links at any moment
  await user.sees('Your session has expired')
  await user.page.unrouteAll()
  await user.press(BUTTON)
  await user.sees('ann@a.test as operators')
  assert.equal(user.page.url(), `${CONSOLE}#/partiql`)
})

const FORGERIES = { state: 'did not begin', issuer: 'did not begin', nonce: 'another sign-in' }
for (const [forged, message] of Object.entries(FORGERIES)) {
  test(`hazard I10: a response with another ${forged} signs nobody in`, async (t) => {
    const user = await open(t, 'ann')
    await user.page.evaluate((member) => addEventListener('pagehide', () => {
      const pending = JSON.parse(sessionStorage.getItem('pending-sign-in'))
      sessionStorage.setItem('pending-sign-in', JSON.stringify({ ...pending, [member]: 'forged' }))
    }), forged)
    await user.press(BUTTON)
    await user.sees(message)
    assert.equal(user.page.url(), `${CONSOLE}#/tables/notes`)
  })
}

test('hazard I10: a response works only once', async (t) => {
  const user = await open(t, 'ann')
  const [response] = await Promise.all([user.page.waitForRequest(/\?code=/), user.press(BUTTON)])
  await user.press('Sign out')
  await user.sees(BUTTON)
  await user.page.goto(response.url())
  await user.sees('did not begin')
})
