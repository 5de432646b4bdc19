import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { calls, tables } from './calls.mjs'
import { Cluster, createTable } from './servers.mjs'

const versions = [2, 3]

async function start(context, settings) {
  const cluster = new Cluster(settings)
  context.after(() => cluster.close())
  await cluster.start()
  return cluster
}

/** A number as digits and an exponent, because the clients print it in their own way. */
function byValue(text) {
  const [, sign, whole, fraction = '', exponent = 0] = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text)
  const digits = (whole + fraction).replace(/^0+/, '')
  const kept = digits.replace(/0+$/, '')
  return kept ? `${sign}${kept}e${Number(exponent) - fraction.length + digits.length - kept.length}` : '0'
}

/** The result or the error of a call, without what differs between two tables or two clients. */
async function outcomeOf(call, prefix) {
  const result = await call.catch((error) => ({ error: error.code ?? error.name, reasons: error.CancellationReasons ?? error.cancellationReasons }))
  return JSON.parse(JSON.stringify(result, function (key, value) {
    if (this[key] instanceof Uint8Array) return Buffer.from(this[key]).toString('hex')
    if (key === 'N') return byValue(value)
    if (key === 'NS') return value.map(byValue)
    return key === '$metadata' || value === null ? undefined : value
  }).replaceAll(prefix, ''))
}

async function compare(cluster, version) {
  const [ours, theirs] = [`dax${version}-`, `http${version}-`]
  await Promise.all([...tables(ours), ...tables(theirs)].map((table) => cluster.http.createTable(table)))
  const dax = cluster.dax(version)
  const expected = calls(theirs)
  const differences = []
  for (const [at, [name, input, waits]] of calls(ours).entries()) {
    await sleep(waits ? 1000 : 0)
    const overHttp = await outcomeOf(cluster.http[name](expected[at][1]), theirs)
    const overDax = await outcomeOf(dax(name, input), ours)
    try {
      assert.deepEqual(overDax, overHttp)
    } catch (difference) {
      differences.push(`${name} ${JSON.stringify(input).slice(0, 300)}\n${difference.message.slice(0, 900)}`)
    }
  }
  dax.close()
  assert.ok(differences.length === 0, differences.join('\n'))
  assert.equal(new Set(expected.map(([name]) => name)).size, 10)
}

test('one node', async (context) => {
  const cluster = await start(context, {})
  for (const version of versions) {
    await context.test(`client ${version} gets the results of HTTP`, () => compare(cluster, version))
  }

  await context.test('the system table is not listed', async () => {
    assert.deepEqual((await cluster.http.listTables({})).TableNames.filter((name) => !/^(dax|http)\d-/.test(name)), [])
  })

  await context.test('an operator cannot name the system table', () => {
    for (const words of [['hot-keys'], ['backup', 'schedule', '--every', '1d', '--keep', '1']]) {
      assert.throws(() => execFileSync(process.env.DYNA, [...words, '#dax-attribute-lists', '--data', cluster.data], { stdio: 'pipe' }), /not found|no table|does not exist/i)
    }
  })

  await context.test('a batch of items with many names of their own is returned in parts', async () => {
    await createTable(cluster.http, 'names')
    const Keys = [...Array(100).keys()].map((at) => ({ pk: { S: `${at}` } }))
    for (const [at, key] of Keys.entries()) {
      const names = [...Array(7000).keys()].map((name) => [`${at}-${name}`, { NULL: true }])
      await cluster.http.putItem({ TableName: 'names', Item: { ...key, ...Object.fromEntries(names) } })
    }
    const dax = cluster.dax(3)
    const { Responses, UnprocessedKeys } = await dax('batchGetItem', { RequestItems: { names: { Keys, ConsistentRead: true } } })
    assert.ok(Responses.names.length > 10 && Responses.names.length + UnprocessedKeys.names.Keys.length === 100)
    dax.close()
  })

  await context.test('another protocol gets an explanation', async () => {
    assert.match(`${await cluster.send('GET / HTTP/1.1\r\n\r\n')}`, /This port serves the DAX protocol/)
  })

  await createTable(cluster.http, 'prices')
  const restart = (signal) => async () => {
    const put = (dax, pk, name) => dax('putItem', { TableName: 'prices', Item: { pk: { S: pk }, [name]: { N: '1' } } })
    const clients = versions.map((version) => cluster.dax(version))
    await Promise.all(clients.map((dax, at) => put(dax, 'before', `${signal}${at}`)))
    await cluster.stop(0, signal)
    await sleep(signal === 'SIGKILL' ? 6000 : 0) // only a failed health check tells the clients of a killed server
    await cluster.start()
    await sleep(5500) // they check every 5 s
    const other = cluster.dax(3)
    await put(other, 'other', 'discount')
    other.close()
    for (const [at, dax] of clients.entries()) {
      await put(dax, 'after', `${signal}${at}`)
      const { Item } = await cluster.http.getItem({ TableName: 'prices', Key: { pk: { S: 'after' } }, ConsistentRead: true })
      assert.deepEqual(Object.keys(Item).sort(), [`${signal}${at}`, 'pk'])
      dax.close()
    }
  }
  for (const signal of ['SIGTERM', 'SIGKILL']) {
    await context.test(`hazards D18 and D19: clients go on after ${signal} and a restart`, { timeout: 60_000 }, restart(signal))
  }
})

test('one node with a cache', async (context) => {
  const cluster = await start(context, { options: ['--cache', '64MiB'] })
  await createTable(cluster.http, 'orders')
  const key = { TableName: 'orders', Key: { pk: { S: 'a' } }, ReturnConsumedCapacity: 'TOTAL' }
  for (const version of versions) {
    await context.test(`client ${version} gets free hits, and sees a write over HTTP at once`, async () => {
      const call = cluster.dax(version)
      context.after(() => call.close())
      for (const state of ['open', 'paid']) {
        await cluster.http.putItem({ TableName: 'orders', Item: { ...key.Key, state: { S: state } } })
        for (let reads = 0, units = 1; units > 0; reads++) {
          assert.ok(reads < 1000, 'no read was a hit')
          const response = await call('getItem', key)
          assert.equal(response.Item.state.S, state)
          units = response.ConsumedCapacity.CapacityUnits
        }
      }
    })
  }
})

test('three nodes with TLS and keys', async (context) => {
  const cluster = await start(context, { nodes: 3, isSecure: true })
  const dyna = (...words) => execFileSync(process.env.DYNA, [...words, '--data', cluster.data], { encoding: 'utf8' })
  await createTable(cluster.http, 'orders')
  const get = (pk) => ({ TableName: 'orders', Key: { pk: { S: pk } }, ConsistentRead: true })
  for (const version of versions) {
    await context.test(`client ${version} gets the results of HTTP`, () => compare(cluster, version))
  }

  await context.test('a wrong secret and plaintext are rejected', async () => {
    const wrong = { accessKeyId: 'DAXADMIN', secretAccessKey: 'another-secret-than-that' }
    await assert.rejects(cluster.dax(3, wrong)('getItem', get('a')), /signature we calculated does not match/)
    await assert.rejects(cluster.dax(3, undefined, 'dax')('getItem', get('a')), /Connect with TLS/)
  })

  await context.test('hazard D17: each request has the permissions of its caller', async () => {
    const policy = `${cluster.data}.json`
    const Condition = { 'ForAllValues:StringEquals': { 'dynamodb:LeadingKeys': ['own'] } }
    const Statement = { Effect: 'Allow', Action: 'dynamodb:GetItem', Resource: 'arn:aws:dynamodb:*:*:table/orders', Condition }
    const transactions = {
      Effect: 'Allow', Action: 'dynamodb:GetItem', Resource: 'arn:aws:dynamodb:*:*:table/dax2-S',
      Condition: { StringEquals: { 'dynamodb:EnclosingOperation': 'TransactGetItems' } },
    }
    writeFileSync(policy, JSON.stringify({ Version: '2012-10-17', Statement: [Statement, transactions] }))
    dyna('policies', 'create', 'own', policy)
    const [, accessKeyId, secretAccessKey] = /id = (\S+)\s+\S+ = (\S+)/.exec(dyna('keys', 'create', '--user', 'tenant', '--policy', 'own'))
    const dax = cluster.dax(3, { accessKeyId, secretAccessKey })
    assert.equal((await dax('getItem', get('own'))).Item, undefined)
    await assert.rejects(dax('getItem', get('other')), /not authorized to perform: dynamodb:GetItem/)
    await assert.rejects(dax('getItem', { ...get('own'), TableName: 'dax3-S' }), /not authorized/)
    await assert.rejects(dax('getItem', { ...get('own'), TableName: 'absent' }), /not authorized/)
    await assert.rejects(dax('putItem', { TableName: 'orders', Item: { pk: { S: 'own' }, unheard: { N: '1' } } }), /not authorized to perform: dynamodb:PutItem on resource: \*/)
    assert.equal((await dax('transactGetItems', { TransactItems: [{ Get: { TableName: 'dax2-S', Key: get('t').Key } }] })).Responses[0].Item.v.N, '1')
    await assert.rejects(dax('getItem', { ...get('t'), TableName: 'dax2-S' }), /not authorized/)
    dyna('keys', 'disable', accessKeyId)
    await assert.rejects(dax('getItem', get('own')), /security token included in the request is invalid/)
  })

  await context.test('hazard D20: no request fails during a rolling restart', async () => {
    let isDone = false
    const load = Promise.all([...versions, ...versions].map(async (version, caller) => {
      const dax = cluster.dax(version)
      let count = 0
      for (; !isDone; count++) {
        const Item = { pk: { S: `caller${caller}` }, count: { N: `${count}` } }
        await dax('putItem', { TableName: 'orders', Item })
        assert.equal((await dax('getItem', get(Item.pk.S))).Item.count.N, `${count}`)
        await sleep(5)
      }
      dax.close()
      return count
    }))
    const restarts = async () => {
      for (const node of [2, 1, 0]) {
        await sleep(node === 2 ? 1000 : 5000) // the clients find the node that has returned
        await cluster.stop(node)
        await cluster.start([node])
      }
      isDone = true
    }
    const [counts] = await Promise.all([load, restarts()])
    assert.ok(counts.every((count) => count > 100), `${counts}`)
  })
})
