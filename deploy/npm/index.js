// start(): a temporary database for tests. It uses no timers, because tests often replace them.
const { spawn } = require('node:child_process')
const { request } = require('node:http')
const { devNull } = require('node:os')
const { createInterface } = require('node:readline')
const { text } = require('node:stream/consumers')
const { fileURLToPath } = require('node:url')
const { explain, findProgram } = require('./programs.js')

/** @import { ChildProcessWithoutNullStreams as Server } from 'node:child_process' */

const OUTPUT_MAX = 16_384

/** Ignores the settings of other servers on this machine. @type {(args: string[]) => Server} */
function launch(args) {
  const inherited = Object.entries(process.env).filter(([name]) => !/^DYNA_/i.test(name))
  const env = { ...Object.fromEntries(inherited), DYNA_CONFIG: devNull, DYNA_LOG_LEVEL: 'warning' }
  return spawn(findProgram('dynacluster'), ['--ephemeral', ...args], { env })
}

/** After the start, the server's warnings go to standard error. @type {(server: Server) => Promise<string>} */
const firstLineOf = (server) => new Promise((resolve, reject) => {
  let output = '', isReady = false
  const fail = (/** @type {string} */ cause) =>
    reject(new Error(explain(`DynaCluster did not start (${cause}).\n${output}`.trim())))
  server.on('error', (error) => fail(error.message))
  server.on('close', (code, signal) => fail(signal ?? `exit code ${code}`))
  server.stderr.setEncoding('utf8').on('data', (chunk) => {
    if (isReady) process.stderr.write(chunk)
    else output = (output + chunk).slice(-OUTPUT_MAX)
  })
  createInterface(server.stdout).on('line', (line) => {
    if (!line.startsWith('{"endpoint":')) return
    isReady = true
    if (output) process.stderr.write(output)
    resolve(line)
  })
})

/** @type {(endpoint: string) => Promise<void>} */
async function reset(endpoint) {
  /** @type {import('node:http').IncomingMessage} */
  const response = await new Promise((resolve, reject) => {
    request(`${endpoint}/reset`, { method: 'POST', agent: false }, resolve).on('error', reject).end()
  })
  const body = await text(response)
  if (response.statusCode !== 200) throw new Error(body.trim())
}

/** @type {typeof import('./index.d.ts').start} */
exports.start = async (options = {}) => {
  if (typeof options !== 'object') throw new TypeError("start() takes an object, such as { seed: 'template.yaml' }.")
  const { seed = [], region = 'us-east-1', args = [], ...others } = options
  if (!Array.isArray(args)) throw new TypeError("args must be an array, such as ['--strict-validation'].")
  const [unknown] = Object.keys(others)
  if (unknown) throw new TypeError(`start() has no option ${unknown}. Use seed, region, or args for server options.`)
  const seeds = [seed].flat().map((path) => `--seed=${typeof path === 'string' ? path : fileURLToPath(path.href)}`)
  const server = launch(['--region', region, ...seeds, ...args])
  const exited = new Promise((resolve) => server.on('exit', resolve))
  const { endpoint } = JSON.parse(await firstLineOf(server))

  // A forgotten database does not keep the tests running. It stops when their end closes its input.
  const pipes = /** @type {import('node:net').Socket[]} */ ([server.stdin, server.stdout, server.stderr])
  for (const handle of [server, ...pipes]) handle.unref()
  async function stop() {
    server.ref()
    server.stdin.destroy()
    await exited
  }
  return {
    endpoint,
    clientConfig: { endpoint, region, credentials: { accessKeyId: 'local', secretAccessKey: 'local' } },
    env: {
      AWS_ENDPOINT_URL_DYNAMODB: endpoint, AWS_ENDPOINT_URL_DYNAMODB_STREAMS: endpoint, AWS_REGION: region,
      AWS_DEFAULT_REGION: region, AWS_ACCESS_KEY_ID: 'local', AWS_SECRET_ACCESS_KEY: 'local',
    },
    reset: () => reset(endpoint),
    stop,
    [Symbol.asyncDispose]: stop,
  }
}
