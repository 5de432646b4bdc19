import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { DynamoDB } from '@aws-sdk/client-dynamodb'
import { Kinesis } from '@aws-sdk/client-kinesis'
import { NodeHttpHandler } from '@smithy/node-http-handler'
import kinesalite from 'kinesalite'

process.env.AWS_EC2_METADATA_DISABLED = 'true'
const settings = { region: 'us-east-1', credentials: { accessKeyId: 'local', secretAccessKey: 'local' } }
const program = process.env.DYNACLUSTER_SERVER ?? '../../src/DynaCluster.Server/bin/Release/net11.0/dynacluster'
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(DYNA|AWS)_/.test(name))),
  AWS_ACCESS_KEY_ID: 'local', AWS_SECRET_ACCESS_KEY: 'local', AWS_EC2_METADATA_DISABLED: 'true',
}
const relayPort = 15599

export const arnOf = (stream) => `arn:aws:kinesis:us-east-1:000000000000:stream/${stream}`

export async function eventually(what, isSo) {
  for (const end = Date.now() + 90_000; Date.now() < end; await sleep(100)) {
    const result = await isSo()
    if (result) return result
  }
  throw new Error(`Timed out waiting until ${what}.`)
}

/** Nodes on ports from 15600 on, and kinesalite behind a relay that can be stopped without losing the streams. */
export class Site {
  #folder = mkdtempSync(join(tmpdir(), 'dynacluster-kinesis-'))
  #service = kinesalite({ createStreamMs: 0, shardLimit: 100 })
  #sockets = new Set()
  #relay = createServer((socket) => {
    const upstream = connect(this.#service.address().port, '127.0.0.1')
    for (const one of [socket, upstream]) this.#sockets.add(one.on('error', () => socket.destroy()))
    socket.pipe(upstream).pipe(socket)
  })

  processes = []
  clients = []
  log = ''

  async start(nodes) {
    await once(this.#service.listen(0, '127.0.0.1'), 'listening')
    const endpoint = `http://127.0.0.1:${this.#service.address().port}`
    this.kinesis = new Kinesis({ ...settings, endpoint, requestHandler: new NodeHttpHandler() })
    await this.endOutage()
    for (let node = 0; node < nodes; node++) await this.startNode(node)
  }

  async startNode(node) {
    const first = 15600 + 4 * node
    this.processes[node] = spawn(program, [
      ...['port', 'grpc-port', 'node-port', 'admin-port'].flatMap((name, at) => [`--${name}`, `${first + at}`]),
      '--data', join(this.#folder, `${node}`), '--disk-reserve', '0', '--zone', `zone-${node}`,
      '--kinesis-endpoint', `http://127.0.0.1:${relayPort}`, '--kinesis-backlog', '16MiB', '--ttl-sweep-interval', '1s',
      ...(node === 0 ? ['--groups', '2'] : ['--join', '127.0.0.1:15602']),
    ], { stdio: ['ignore', 'pipe', 'inherit'], env })
    this.processes[node].stdout.on('data', (text) => { this.log += text })
    const endpoint = `http://127.0.0.1:${first}`
    this.clients[node] = new DynamoDB({ ...settings, endpoint, maxAttempts: 10 })
    await eventually('the node is ready', () => fetch(`${endpoint}/readyz`).then(({ ok }) => ok, () => false))
  }

  async kill(node) {
    if (this.processes[node].kill('SIGKILL')) await once(this.processes[node], 'exit')
  }

  beginOutage() {
    this.#relay.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  endOutage() {
    return once(this.#relay.listen(relayPort, '127.0.0.1'), 'listening')
  }

  /** The sum of a node's series whose lines contain all the parts. */
  async metric(node, name, ...parts) {
    const text = await (await fetch(`http://127.0.0.1:${15603 + 4 * node}/metrics`)).text()
    return text.split('\n').filter((line) => line.startsWith(`${name}{`) && parts.every((part) => line.includes(part)))
      .reduce((sum, line) => sum + Number(line.split('} ')[1].split(' ')[0]), 0)
  }

  /** Creates a table and a stream with the same name, and connects them. */
  async connect(TableName, EnableKinesisStreamingConfiguration) {
    await this.kinesis.createStream({ StreamName: TableName, ShardCount: 1 })
    await this.clients[0].createTable({
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      AttributeDefinitions: [{ AttributeName: 'pk', AttributeType: 'S' }],
      KeySchema: [{ AttributeName: 'pk', KeyType: 'HASH' }],
    })
    await eventually('the table is active', async () =>
      (await this.clients[0].describeTable({ TableName })).Table.TableStatus === 'ACTIVE')
    const response = await this.clients[0].enableKinesisStreamingDestination(
      { TableName, StreamArn: arnOf(TableName), EnableKinesisStreamingConfiguration })
    await this.reach(TableName, 'ACTIVE')
    return response
  }

  /** Waits until the table's latest destination has the status, and returns all of its destinations. */
  reach(TableName, status) {
    return eventually(`the destination is ${status}`, async () => {
      const all = (await this.clients[0].describeKinesisStreamingDestination({ TableName })).KinesisDataStreamDestinations
      return all[0]?.DestinationStatus === status && all
    })
  }

  /** Reads a stream from its start, without duplicates, until the records satisfy the condition. */
  async read(StreamName, isComplete) {
    const records = new Map()
    let { ShardIterator } = await this.kinesis.getShardIterator(
      { StreamName, ShardId: 'shardId-000000000000', ShardIteratorType: 'TRIM_HORIZON' })
    await eventually(`${StreamName} has its records`, async () => {
      const page = await this.kinesis.getRecords({ ShardIterator })
      ShardIterator = page.NextShardIterator
      for (const record of page.Records.map(({ Data }) => JSON.parse(Buffer.from(Data)))) records.set(record.eventID, record)
      return isComplete([...records.values()])
    })
    return [...records.values()]
  }

  async close() {
    await Promise.all(this.processes.map((_, node) => this.kill(node)))
    this.beginOutage()
    this.#service.close(() => {})
    rmSync(this.#folder, { recursive: true })
  }
}
