// Overview and last hour of two regions with three nodes each.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, visit } from './visitor.mjs'
import { Server, dyna, program, startLab, until } from './servers.mjs'

await startLab('--regions', '2', '--port', '15410')
const nodes = [1, 2, 3].map((node) => new Server(`http://127.0.0.1:${15410 + node}`))
const [server] = nodes
const ask = async (method) => (await server.post(`DynaCluster.${method}`, {})).json()
const definitions = (await ask('ClusterStatus')).nodes.map((node) => node.definition) // the nodes join in any order
const RegionName = (await ask('RegionStatus')).regions[0].definition.name
const TableName = 'orders'
await server.table(TableName, { id: 'S' })
await server.call('UpdateTable', { TableName, ReplicaUpdates: [{ Create: { RegionName } }] })

test('the last hour counts requests where they came in, under names that /metrics has', async () => {
  for (let i = 0; i < 300; i++) {
    await nodes[i % 3].call('PutItem', { TableName, Item: { id: { S: `${i}` } } })
    await nodes[i % 2].call('GetItem', { TableName, Key: { id: { S: `${i}` } } })
  }
  await server.post('DynamoDB_20120810.GetItem', { TableName })
  const counts = async (title) => (await ask('MetricHistory')).nodes
    .map((node) => node.series.find((one) => one.title === title).values.reduce((sum, rate) => sum + rate * 10, 0))
  await until(async () => (await counts('Writes')).every((writes) => Math.abs(writes - 100) < 25))
  await until(async () => (await counts('Rejected requests (4xx)')).some(Boolean))
  assert.equal((await counts('Reads')).filter(Boolean).length, 2)
  await server.table('throttled', { id: 'S' }) // that counter appears with its first event
  const { TableArn: ResourceArn } = (await server.call('DescribeTable', { TableName: 'throttled' })).Table
  await server.call('TagResource', { ResourceArn, Tags: [{ Key: 'dynacluster:refuse-every', Value: '1' }] })
  const read = { TableName: 'throttled', Key: { id: { S: 'a' } } }
  await until(async () => (await server.post('DynamoDB_20120810.GetItem', read)).status === 400)
  const metrics = await (await fetch('http://127.0.0.1:15711/metrics')).text()
  await server.call('DeleteTable', { TableName: 'throttled' })
  for (const { metric } of (await ask('MetricHistory')).nodes[0].series) {
    // Only a leader's node has the first two, only one with TLS the third: ./dev test monitoring looks for them.
    assert.ok(metrics.includes(metric) || /index|replication|certificate/.test(metric), metric)
  }
})

for (const hand of HANDS) {
  test(`${hand}: overview, graphs and a node's page`, async (t) => {
    const user = await visit(t, server.endpoint, hand)
    await user.follow('Overview')
    await user.sees('All 3 nodes are up: each group has 3 replicas and tolerates a node failure.')
    assert.equal(await user.toneOf('All 3 nodes are up'), 'good')
    await user.sees(`Region ${RegionName}`)
    await user.sees(/^lag \d/)
    await user.looks('overview')
    await user.unfold('Groups as a table')
    await user.sees(/^Catalog$/)
    await user.follow('Last hour')
    const graph = user.page.getByRole('region', { name: 'Write latency, 99th percentile' })
    await graph.waitFor()
    assert.equal(await graph.locator('.values strong').count(), 3)
    assert.deepEqual(await user.page.locator('h2').allTextContents(),
      ['Requests', 'Cluster', 'Tables and regions', 'Machines'])
    await user.page.getByRole('region', { name: 'Memory use' }).getByText(/Total: \d/).waitFor()
    await user.looks('history')
    await user.unfold('As a table', graph)
    await until(async () => (await user.column(3)).some((ms) => ms > 0))

    await user.choose('Time range', 'Last 30 minutes')
    const memory = user.page.getByRole('region', { name: 'Memory' }), slider = memory.getByRole('slider')
    assert.equal(await slider.getAttribute('aria-valuemax'), '180')
    await memory.getByText(/Node 2: \d/).waitFor()
    await (hand === 'mouse' ? slider.hover() : user.use(slider, 'Home'))
    await memory.getByText('Node 2: –').waitFor() // the node had not started then
    await user.choose('Table', TableName)
    await user.page.reload()
    await user.sees(/3\d\d units in the last hour/)
    await user.looks('table-history')

    await user.follow('Details')
    await user.follow('Node 2')
    await user.sees('Feature level')
    await user.sees(definitions.find((node) => node.id === '2').httpAddress)
    await memory.waitFor()
    assert.match(`${await memory.locator('.values strong').allTextContents()}`, /^━ Node 2: [\d.]+$/)
    assert.equal((await user.column(1)).length, (await ask('ClusterStatus')).groups.length)
    await user.looks('node')
  })
}

test('the banner reports a request of the page that got no response, until its own next poll', async (t) => {
  const user = await visit(t, `${server.endpoint}/console/#/access`) // only the banner polls the status here
  await user.sees('All 3 nodes are up')
  let resume
  const resumed = new Promise((resolve) => { resume = resolve })
  await user.page.route(`${server.endpoint}/`, (route) => route.request().headers()['x-amz-target'].endsWith('.ListTables')
    ? route.abort()
    : resumed.then(() => route.continue()))
  await user.page.waitForRequest((request) => request.headers()['x-amz-target']?.endsWith('.ClusterStatus'))
  await user.follow('Tables')
  await user.field('Cluster health').getByText('is not responding').waitFor({ timeout: 10_000 })
  resume()
  await user.sees('All 3 nodes are up')
})

test('the banner keeps a denial, because no later poll would clear another error', async (t) => {
  const user = await visit(t, `${server.endpoint}/console/#/access`)
  await user.sees('All 3 nodes are up')
  await user.page.route(`${server.endpoint}/`, (route) => {
    const target = route.request().headers()['x-amz-target']
    if (target.endsWith('.ListTables')) return route.abort()
    if (!target.endsWith('.ClusterStatus')) return route.continue()
    return route.fulfill({ status: 400, json: { __type: 'AccessDeniedException', message: 'The policy has changed' } })
  })
  await user.sees('The policy has changed')
  await user.follow('Tables')
  await user.sees('is not responding')
  assert.match(await user.field('Cluster health').innerText(), /The policy has changed/)
})

test('nodes are killed while one looks', async (t) => {
  const user = await visit(t, `${server.endpoint}/console/#/overview`)
  await user.sees('All 3 nodes are up')
  await dyna('lab', 'kill', '3', '--region', 'us-east-1')
  await user.sees(/1 of 3 nodes unreachable since .*: one more failure would stop all groups/)
  const silent = user.page.locator('.replica', { hasText: ': unreachable' })
  await until(async () => await silent.count() === (await ask('ClusterStatus')).groups.length)
  await user.looks('killed')
  await user.follow(`Node ${definitions.find((node) => node.httpAddress.endsWith(':15413')).id}`)
  await user.sees('The node is unreachable')
  for (const page of ['Tables', 'PartiQL', 'Patterns', 'Last hour', 'Heat map', 'Access', 'Overview']) {
    await user.follow(page)
    assert.match(await user.field('Cluster health').innerText(), /1 of 3 nodes unreachable/)
  }
  await dyna('lab', 'start', '3', '--region', 'us-east-1', '--server', program)
  await user.sees('All 3 nodes are up: each group has 3 replicas and tolerates a node failure.')
  // While the node catches up, this finding also begins with "All 3 nodes are up".
  await user.page.locator('.doctor strong', { hasText: /^replicas$/ }).waitFor({ state: 'detached' })
  await dyna('lab', 'kill', '1', '--region', 'us-east-1')
  await user.sees('127.0.0.1:15411 is not responding')
  assert.equal(await user.page.getByText('All 3 nodes are up').count(), 0)
})
