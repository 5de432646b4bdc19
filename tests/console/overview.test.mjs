// The figures and findings of the overview, on three nodes under load.
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { after, test } from 'node:test'
import { HANDS, visit } from './visitor.mjs'
import { Server, dyna, folder, startLab, until } from './servers.mjs'
import { intercept } from './views.mjs'

mkdirSync(`${folder}/archive`)
await startLab('--port', '18200', '--set', `archive=${folder}/archive`, '--set', 'journal-interval=2s')
const nodes = [1, 2, 3].map((node) => new Server(`http://127.0.0.1:${18200 + node}`))
const [server] = nodes
const overview = `${server.endpoint}/console/#/overview`
await server.table('orders', { id: 'S' })
await server.table('drafts', { id: 'S' })
await dyna('backup', 'protect', 'orders')
await dyna('backup', 'schedule', 'orders', '--every', '6h', '--keep', '4')

// 30 reads and 10 writes per second, through the two nodes that stay up.
let sent = 0
const load = setInterval(() => {
  const Key = { id: { S: `${sent % 100}` } }
  const [operation, request] = sent++ % 4 ? ['GetItem', { Key }] : ['PutItem', { Item: Key }]
  nodes[sent % 2].post(`DynamoDB_20120810.${operation}`, { TableName: 'orders', ...request })
    .then((response) => response.text(), () => {}) // the lab ends before this timer does
}, 25)
after(() => clearInterval(load))

const region = (user, name) => user.page.getByRole('region', { name, exact: true })
const figureOf = async (user, name) => parseFloat(await region(user, name).locator('h2 + *').innerText())
const shoot = (user, name) => user.page.screenshot(
  { path: `../../artifacts/console/${name}.png`, fullPage: true, clip: { x: 0, y: 0, width: 1180, height: 730 } })

for (const hand of HANDS) {
  test(`${hand}: the figures and findings lead to their causes`, async (t) => {
    const user = await visit(t, overview, hand)
    await until(async () => await figureOf(user, 'Requests') > 25)
    assert.ok(await figureOf(user, 'Requests') < 45)
    assert.ok(await figureOf(user, 'Latency, p99') > 0)
    assert.equal(await figureOf(user, 'Throttled'), 0)
    await region(user, 'Version').getByText(/^feature level \d+$/).waitFor()
    await region(user, 'Age of recovery point').getByRole('link', { name: /^\d+ seconds?$/ }).waitFor()
    assert.equal(await user.page.getByText('127.0.0.1:18202').count(), 1)
    await user.sees('problems for production')
    await user.looks('vitals')
    await shoot(user, `docs-overview-${hand}`)

    await user.unfold('more problems')
    await user.sees('unprotected-table')
    const checks = await region(user, 'Doctor').locator('li > strong').allTextContents()
    const { findings, advice } = JSON.parse((await dyna('doctor', '--json').catch((error) => error)).stdout)
    assert.deepEqual(checks, [...findings, ...advice].map((one) => one.check))
    assert.deepEqual(await region(user, 'Doctor').locator('li:not(:has(a)) > strong').allTextContents(), [])
    await user.use(region(user, 'Doctor').locator('li', { hasText: 'unprotected-table' }).getByRole('link'))
    await user.sees('No backups are scheduled')
    await user.follow('Overview')
    await user.use(region(user, 'Age of recovery point').getByRole('link'))
    await user.sees('Backups are scheduled at intervals of 6 hours, and the latest 4 are kept.')
    await user.follow('Overview')
    await user.use(region(user, 'Latency, p99').getByRole('link'))
    await user.sees('Node address')
  })
}

test('a node that is down is left out of the figures, and the doctor names it', async (t) => {
  const user = await visit(t, overview)
  await user.sees('problems for production')
  await dyna('lab', 'kill', '3')
  await region(user, 'Requests').getByText('without 1 unreachable node').waitFor()
  const finding = region(user, 'Doctor').locator('li', { hasText: 'unchecked-node' })
  await finding.waitFor()
  await user.looks('vitals-killed')
  await shoot(user, 'docs-killed')
  await user.use(finding.getByRole('link'))
  await user.sees('The node is unreachable')
})

test('an overdue table is named before an older backup, and the doctor links to it', async (t) => {
  const user = await visit(t, overview)
  let isBroken = false, problem = 'The archive is full.'
  await intercept(user, server, {
    ArchiveStatus(status) {
      const schedule = { lastAtMs: `${Date.now() - 3_600_000}` }
      status.tables = [
        { tableName: 'drafts', recoveryPeriodDays: 0, isStale: false, schedule },
        { tableName: 'orders', recoveryPeriodDays: 7, isStale: isBroken, latestMs: `${Date.now() - 600_000}` },
      ]
      status.problem = isBroken ? problem : ''
    },
    ExamineCluster(report) {
      report.Findings = isBroken ? [{ Check: 'backups', Problem: 'Nothing is archived.', Remedy: 'Make room.' }] : []
    },
  })
  const tile = region(user, 'Age of recovery point')
  await tile.getByText('drafts (start of its last backup), the oldest of 2 protected tables').waitFor()
  await user.sees('0 problems for production')
  isBroken = true
  await tile.getByText('orders, the oldest of 1 overdue table; the archive has a problem').waitFor()
  const links = region(user, 'Doctor').getByRole('link')
  assert.equal(await links.first().getAttribute('href'), '#/tables/orders/backups')
  assert.deepEqual(await links.allTextContents(), ['orders', 'drafts'])
  await user.use(tile.locator('a.bad'))
  await user.page.getByRole('alert').getByText('The archive is full.').waitFor()
  await user.looks('backups-problem')
  problem = ''
  await user.page.getByRole('alert').getByText('The recent changes of orders are not known').waitFor()
})

test('throttling is shown, and its link leads to the table', async (t) => {
  const { TableArn: ResourceArn } = (await server.call('DescribeTable', { TableName: 'drafts' })).Table
  await server.call('TagResource', { ResourceArn, Tags: [{ Key: 'dynacluster:refuse-every', Value: '1' }] })
  const user = await visit(t, overview)
  await until(async () => {
    await server.post('DynamoDB_20120810.GetItem', { TableName: 'drafts', Key: { id: { S: 'a' } } })
    return await figureOf(user, 'Throttled') > 0
  })
  const failing = { TableName: 'orders', Item: { id: { S: 'new' } }, ConditionExpression: 'attribute_exists(id)' }
  for (let i = 0; i < 300; i++) await server.post('DynamoDB_20120810.PutItem', failing) // more than were throttled
  await user.use(region(user, 'Throttled').getByRole('link'))
  await user.page.locator('tbody tr').first().getByText('drafts').waitFor()
})

test('the items of a batch that is partly throttled are shown', async (t) => {
  await server.table('imports', { id: 'S' })
  const { TableArn: ResourceArn } = (await server.call('DescribeTable', { TableName: 'imports' })).Table
  await server.call('TagResource', { ResourceArn, Tags: [{ Key: 'dynacluster:refuse-every', Value: '2' }] })
  const imports = Array.from({ length: 25 }, (_, i) => ({ PutRequest: { Item: { id: { S: `${i}` } } } }))
  const user = await visit(t, overview)
  await until(async () => {
    await server.call('BatchWriteItem', { RequestItems: { imports } })
    return await figureOf(user, 'Throttled') > 12 // this test and the last send at most 10 requests per second
  })
})

test('without a quorum, the recovery point is unknown, not absent', async (t) => {
  await dyna('lab', 'kill', '2')
  const user = await visit(t, overview)
  await region(user, 'Age of recovery point').getByRole('link', { name: 'Unknown' }).waitFor()
})
