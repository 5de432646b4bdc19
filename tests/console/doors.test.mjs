// How one gets to the console, and who may do what in it.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { request } from 'node:https'
import { test } from 'node:test'
import { HANDS, OTHER_HOST, visit } from './visitor.mjs'
import { Server, createKey, dyna, folder, run, startLab, until } from './servers.mjs'

const [open, without] = await Promise.all([Server.start(), Server.start('--console', 'off')])
await startLab('--auth', '--zones', '1', '--port', '15420')
const LOCKED = 'https://127.0.0.1:15421'
const { id, secret } = await createKey('reader', 'AmazonDynamoDBReadOnlyAccess')

const signIn = (user, secret, keyId = id) => user.signIn({ id: keyId, secret })

/** The AWS CLI against the server that requires credentials. */
function aws(key, ...words) {
  const env = {
    ...process.env, AWS_ACCESS_KEY_ID: key.id, AWS_SECRET_ACCESS_KEY: key.secret, AWS_SESSION_TOKEN: undefined,
    AWS_DEFAULT_REGION: 'us-east-1', AWS_DEFAULT_OUTPUT: 'json', AWS_EC2_METADATA_DISABLED: 'true',
  }
  return run('aws', [...words, '--endpoint-url', LOCKED, '--ca-bundle', `${folder}/lab/secrets/ca.crt`], { env })
}

/** The type of the error with which the page's own call of an operator's method ends. */
const refusalOf = (user, method) => user.page.evaluate(
  async (name) => (await import('/console/api.js')).cluster(name).then(() => '', (error) => error.name), method)

test('one address serves browsers and programs, unless the console is off', async () => {
  const get = (server, Accept) => fetch(server.endpoint, { headers: { Accept } })
  const page = await get(open, 'text/html,application/xhtml+xml')
  assert.equal(page.url, `${open.endpoint}/console/`)
  assert.match(page.headers.get('Content-Security-Policy'),
    /^default-src 'none'.*require-trusted-types-for 'script'; connect-src 'self'$/)
  assert.match(await (await get(open, 'text/html, */*')).text(), /^healthy: /)
  assert.match(await (await get(without, 'application/xhtml+xml')).text(), /^healthy: /)
  assert.equal((await fetch(`${open.endpoint}/console/missing.js`)).status, 404)
  assert.match(await (await without.post('DynaCluster.ClusterStatus', {})).text(), /UnknownOperation/)
})

test("operators' methods take JSON; none returns secrets without authentication", async () => {
  assert.equal((await (await open.post('DynaCluster.VerifyGroup', { group: 1 })).json()).replicas.length, 1)
  for (const wrong of [{ group: 'one' }, { other: 1 }, [], null]) {
    assert.equal((await open.post('DynaCluster.VerifyGroup', wrong)).status, 400)
  }
  assert.match(await (await open.post('DynaCluster.CreateKey', { user: 'stranger' })).text(), /AccessDenied.*--auth on/)
  for (const method of ['ExportIdentities', 'InviteRegion']) {
    assert.match(await (await open.post(`DynaCluster.${method}`, {})).text(), /UnknownOperation/)
  }
})

test("another machine's browser is told the option that lets it in", async (t) => {
  const origin = open.endpoint.replace('127.0.0.1', OTHER_HOST)
  await (await visit(t, origin)).sees(`--origins ${origin}`)
})

for (const hand of HANDS) {
  test(`${hand}: a key that only reads signs in and out`, async (t) => {
    const user = await visit(t, LOCKED, hand)
    await signIn(user, 'wrong')
    await user.sees('Check your AWS Secret Access Key')
    await user.looks('sign-in')
    await signIn(user, secret)
    await user.sees('No tables yet')
    await user.sees(`export AWS_ENDPOINT_URL_DYNAMODB=${LOCKED} AWS_ENDPOINT_URL_DYNAMODB_STREAMS=${LOCKED}`)
    await user.page.reload()
    await user.follow('Overview')
    await user.sees('1 node: each group runs on one replica')
    await user.sees("You are not allowed to see the doctor's findings")
    assert.equal(await refusalOf(user, 'ExamineCluster'), 'AccessDeniedException')
    assert.equal(await user.page.locator('header code').innerText(), 'reader')
    assert.equal(await refusalOf(user, 'RemoveNode'), 'AccessDeniedException')
    const isReadable = async () => (await (await import('/console/sign.js')).recallKey()).secret.extractable
    assert.equal(await user.page.evaluate(isReadable), false)
    await user.press('Sign out')
    await user.sees('Secret access key')
    assert.equal(await refusalOf(user, 'ClusterStatus'), 'MissingAuthenticationTokenException')
  })
}

test('U6: behind a proxy that changes Host both are named; without https nobody is asked for a secret', async (t) => {
  const ca = readFileSync(`${folder}/lab/secrets/ca.crt`)
  const proxy = createServer((from, to) => from.pipe(request(
    LOCKED + from.url, { ca, method: from.method, headers: { ...from.headers, host: new URL(LOCKED).host } },
    (answer) => answer.pipe(to.writeHead(answer.statusCode, answer.headers))))).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  t.after(() => proxy.close())
  const { port } = proxy.address()
  const user = await visit(t, `http://127.0.0.1:${port}`)
  await signIn(user, secret)
  await user.sees(`signs requests for the host 127.0.0.1:${port}, but the server sees 127.0.0.1:15421`)
  await (await visit(t, `http://${OTHER_HOST}:${port}`)).sees('only over HTTPS or on localhost')
})

test('temporary credentials sign in only with their session token, which is kept across a reload', async (t) => {
  const { Credentials } = JSON.parse(await aws({ id, secret }, 'sts', 'get-session-token'))
  const user = await visit(t, LOCKED)
  await signIn(user, Credentials.SecretAccessKey, Credentials.AccessKeyId)
  await user.sees('The security token included in the request is invalid')
  await user.type('Session token (optional)', Credentials.SessionToken)
  await user.press('Sign in')
  await user.sees('No tables yet')
  await user.page.reload()
  await user.follow('Overview')
  await user.sees('1 node: each group runs on one replica')
})

test("an administrator's overview has the doctor's findings, and counts requests with an unknown key", async (t) => {
  const admin = await createKey('operator', 'AdministratorAccess')
  const user = await visit(t, `${LOCKED}/console/#/overview`)
  await signIn(user, admin.secret, admin.id)
  await user.sees('problems for production')
  await until(async () => {
    await assert.rejects(aws({ id: 'AKIAUNKNOWN', secret }, 'dynamodb', 'list-tables'), /UnrecognizedClient/)
    return await user.page.getByText('lack a valid key or permission').count() > 0
  })
})

// This test is the last one, because the others expect a server without tables.
test('a denial in the Capacity tab names the permission, and the other panels still work', async (t) => {
  const Statement = [{ Effect: 'Allow', Action: ['dynamodb:*', 'dynacluster:HotKeys'], Resource: '*' }]
  writeFileSync(`${folder}/keys.json`, JSON.stringify({ Version: '2012-10-17', Statement }))
  await dyna('policies', 'create', 'top-keys', 'keys.json')
  const app = await createKey('app', 'top-keys')
  await aws(app, 'dynamodb', 'create-table', '--table-name', 'orders', '--billing-mode', 'PAY_PER_REQUEST',
    '--attribute-definitions', 'AttributeName=id,AttributeType=S', '--key-schema', 'AttributeName=id,KeyType=HASH')
  await aws(app, 'dynamodb', 'put-item', '--table-name', 'orders', '--item', '{"id": {"S": "private-key"}}')
  const tab = `${LOCKED}/console/#/tables/orders/capacity`

  const reader = await visit(t, tab)
  await signIn(reader, secret)
  await reader.sees('You are not allowed to see the top keys. This requires the permission dynacluster:HotKeys')
  await reader.sees('1 unit in the last hour')
  await reader.sees('Busiest: part')
  await reader.sees('Requires dynamodb:UpdateContributorInsights')
  assert.equal(await reader.page.getByText('private-key').count(), 0)
  await reader.looks('keys-denied')

  const other = await visit(t, tab, 'keyboard')
  await signIn(other, app.secret, app.id)
  await other.sees("not allowed to see this table's capacity. This requires the permission dynacluster:CapacityStatus")
  await other.sees('not allowed to see the heat map')
  await other.sees('private-key')
  await other.unfold("The server's reason", other.page.getByRole('region', { name: 'Heat map' }))
  await other.sees('not authorized to perform: dynacluster:HeatMap')
  await other.looks('capacity-denied')
})
