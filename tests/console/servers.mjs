// Real servers, which end with the test file that started them.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { after } from 'node:test'
import { promisify } from 'node:util'

const built = (project, name) => resolve(`../../src/DynaCluster.${project}/bin/Release/net11.0/${name}`)
export const program = process.env.DYNACLUSTER_SERVER ?? built('Server', 'dynacluster')

export const folder = mkdtempSync(`${tmpdir()}/console-`)
process.on('exit', () => rmSync(folder, { recursive: true }))

export const run = async (file, words, options) => (await promisify(execFile)(file, words, options)).stdout
export const dynaProgram = built('Cli', 'dyna')
export const dyna = (...words) => run(dynaProgram, words, { cwd: folder })

export class Server {
  constructor(endpoint, grpc) { Object.assign(this, { endpoint, grpc }) }

  static async start(...options) {
    const child = spawn(program, ['--ephemeral', ...options], { stdio: ['pipe', 'pipe', 'ignore'] })
    after(() => child.stdin.end())
    for await (const line of createInterface(child.stdout)) {
      const { endpoint, grpc } = JSON.parse(line)
      return new Server(endpoint, new URL(grpc).host)
    }
    assert.fail(`${program} --ephemeral ${options.join(' ')} does not start`)
  }

  post(target, request) {
    const headers = { 'Content-Type': 'application/x-amz-json-1.0', 'X-Amz-Target': target, Connection: 'close' }
    return fetch(this.endpoint, { method: 'POST', headers, body: JSON.stringify(request) })
  }

  /** Again after a 5xx, as SDKs do: in a new cluster leaders move. */
  async call(operation, request) {
    let response
    await until(async () => (response = await this.post(`DynamoDB_20120810.${operation}`, request)).status < 500)
    const text = await response.text()
    assert.ok(response.ok, text)
    return JSON.parse(text || '{}')
  }

  /**
   * @param keys Their types by their names, the partition key first.
   * @param indexes The keys of each GSI by its name.
   */
  async table(TableName, keys, items = [], indexes = {}) {
    const schemaOf = (some) =>
      Object.keys(some).map((AttributeName, i) => ({ AttributeName, KeyType: i ? 'RANGE' : 'HASH' }))
    const global = Object.entries(indexes).map(([IndexName, some]) =>
      ({ IndexName, KeySchema: schemaOf(some), Projection: { ProjectionType: 'ALL' } }))
    await this.call('CreateTable', {
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: schemaOf(keys),
      AttributeDefinitions: Object.entries(Object.assign({}, keys, ...Object.values(indexes)))
        .map(([name, type]) => ({ AttributeName: name, AttributeType: type })),
      GlobalSecondaryIndexes: global.length > 0 ? global : undefined,
    })
    await until(async () => (await this.call('DescribeTable', { TableName })).Table.TableStatus === 'ACTIVE')
    for (const Item of items) await this.call('PutItem', { TableName, Item })
  }

  async items(TableName) { return (await this.call('Scan', { TableName, ConsistentRead: true })).Items }
}

export async function startLab(...options) {
  after(() => dyna('lab', 'down', '--delete'))
  await dyna('lab', 'up', '--server', program, ...options)
}

export async function createKey(user, policy) {
  await dyna('keys', 'create', '--user', user, '--policy', policy, '--out', `${user}.key`)
  const file = readFileSync(`${folder}/${user}.key`, 'utf8')
  const [, id, secret] = file.match(/key_id = (\S+)\s+aws_secret_access_key = (\S+)/)
  return { id, secret }
}

export const auditedChanges = () => readdirSync(folder, { recursive: true })
  .filter((file) => /audit\/changes-/.test(file))
  .flatMap((file) => readFileSync(`${folder}/${file}`, 'utf8').split('\n').slice(0, -1).map((line) => JSON.parse(line)))

export async function until(holds) {
  for (const end = Date.now() + 60_000; !await holds();) {
    assert.ok(Date.now() < end, `never true: ${holds}`)
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}
