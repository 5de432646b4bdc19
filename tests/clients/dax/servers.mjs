import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createConnection } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Dax } from '@amazon-dax-sdk/client-dax'
import { DynamoDB } from '@aws-sdk/client-dynamodb'
import AmazonDaxClient from 'amazon-dax-client'

process.env.AWS_EC2_METADATA_DISABLED = 'true'

/** The run script has made the certificates and this key in the directory DAX_SECRETS. */
export const admin = { accessKeyId: 'DAXADMIN', secretAccessKey: 'only-for-these-tests' }
const region = 'us-east-1'
const secrets = process.env.DAX_SECRETS
export const program = process.env.DYNACLUSTER_SERVER ?? '../../src/DynaCluster.Server/bin/Release/net11.0/dynacluster'

// The server rejects the DYNA_… variables of the other tests.
export const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('DYNA_')))

/** Nodes with DAX listeners on 127.0.0.1. Each has five ports from 15500 on. */
export class Cluster {
  #folder = mkdtempSync(join(tmpdir(), 'dynacluster-dax-'))
  #processes = []

  constructor({ nodes = 1, isSecure = false, options = [] }) {
    this.nodes = [...Array(nodes).keys()]
    this.isSecure = isSecure
    this.options = options
    this.endpoint = `${isSecure ? 'https' : 'http'}://127.0.0.1:15500`
    this.http = new DynamoDB({ endpoint: this.endpoint, region, credentials: admin })
    this.data = join(this.#folder, '0')
  }

  async start(nodes = this.nodes) {
    for (const node of nodes) {
      const ports = ['port', 'grpc-port', 'node-port', 'admin-port', 'dax-port']
        .flatMap((name, at) => [`--${name}`, `${15500 + 5 * node + at}`])
      const security = ['--auth', 'on', '--certs', join(secrets, 'certs'), '--first-key', join(secrets, 'key')]
      this.#processes[node] = spawn(program, [
        '--data', join(this.#folder, `${node}`), '--disk-reserve', '0', '--zone', `zone-${node}`, ...ports, ...this.options,
        ...(node === 0 ? ['--groups', '2'] : ['--join', '127.0.0.1:15502']), ...(this.isSecure ? security : []),
      ], { stdio: ['ignore', 'ignore', 'inherit'], env })
      await this.#ready(node)
    }
  }

  async stop(node, signal = 'SIGTERM') {
    const server = this.#processes[node]
    if (server?.exitCode === null && server.signalCode === null) {
      server.kill(signal)
      await once(server, 'exit')
    }
  }

  async close() {
    await Promise.all(this.nodes.map((node) => this.stop(node, 'SIGKILL')))
    rmSync(this.#folder, { recursive: true })
  }

  /** One of AWS's two clients, behind a function that takes an operation's name and its parameters. */
  dax(version, credentials = admin, scheme = this.isSecure ? 'daxs' : 'dax') {
    const settings = { endpoints: [`${scheme}://127.0.0.1:15504`], region, credentials }
    const client = version === 2 ? new AmazonDaxClient(settings) : new Dax(settings)
    const call = async (name, input) => (version === 2 ? client[name](input).promise() : client[name](input))
    return Object.assign(call, { close: () => client.shutdown() })
  }

  /** Sends bytes to the DAX port, and returns what arrives until the server closes the connection. */
  async send(bytes) {
    const socket = createConnection(15504, '127.0.0.1')
    socket.end(bytes)
    return Buffer.concat(await socket.toArray())
  }

  async #ready(node) {
    const url = `${this.isSecure ? 'https' : 'http'}://127.0.0.1:${15500 + 5 * node}/readyz`
    for (let attempt = 0; attempt < 600 && this.#processes[node].exitCode === null; attempt++) {
      if (await fetch(url).then((response) => response.ok, () => false)) return
      await sleep(100)
    }
    throw new Error(`Node ${node} has exited, or was not ready within a minute.`)
  }
}

/** Creates a table with a string partition key and nothing else. */
export const createTable = (http, TableName) => http.createTable({
  TableName,
  BillingMode: 'PAY_PER_REQUEST',
  AttributeDefinitions: [{ AttributeName: 'pk', AttributeType: 'S' }],
  KeySchema: [{ AttributeName: 'pk', KeyType: 'HASH' }],
})
