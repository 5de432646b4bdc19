// Runs a Node.js Lambda handler for dyna trigger. Each line of standard input is an event. A line of standard output
// with the mark reports that the handler is loaded, or its result. The handler's own output has no mark.
const { randomUUID } = require('node:crypto')
const { createInterface } = require('node:readline')
const { pathToFileURL } = require('node:url')

/** @typedef {(event: unknown, context: object, done: (error: unknown, result?: unknown) => void) => unknown} Handler */

const [file, name, mark, timeoutMs] = process.argv.slice(1)
const write = process.stdout.write.bind(process.stdout)

/** @type {(status: 'ok' | 'error', text: string) => void} */
function respond(status, text) {
  write(`${mark} ${status} ${text.replaceAll(/[\r\n]+/g, ' ')}\n`)
}

/** @type {(error: unknown) => void} */
function fail(error) {
  console.error(error)
  respond('error', String(error))
}

/** @type {() => Promise<Handler>} */
async function load() {
  const loaded = await import(pathToFileURL(file).href)
  const handler = [loaded, loaded.default].map((from) => name.split('.').reduce((part, key) => part?.[key], from))
    .find((found) => typeof found === 'function')
  if (!handler) throw new Error(`${file} exports no function ${name}`)
  return handler
}

/** Completes the present invocation when the event loop is empty. @type {(() => void) | undefined} */
let whenIdle

/** A handler returns a promise or calls back. @type {(handler: Handler, event: unknown) => Promise<unknown>} */
const invoke = (handler, event) => new Promise((resolve, reject) => {
  const deadline = Date.now() + Number(timeoutMs), functionName = process.env.AWS_LAMBDA_FUNCTION_NAME
  const done = (/** @type {unknown} */ error, /** @type {unknown} */ result) => error ? reject(error) : resolve(result)
  const context = {
    awsRequestId: randomUUID(), functionName, functionVersion: '$LATEST', memoryLimitInMB: '128',
    invokedFunctionArn: `arn:aws:lambda:${process.env.AWS_REGION}:000000000000:function:${functionName}`,
    logGroupName: `/aws/lambda/${functionName}`, logStreamName: 'dyna', callbackWaitsForEmptyEventLoop: true,
    getRemainingTimeInMillis: () => deadline - Date.now(), done, succeed: resolve, fail: reject,
  }
  const returned = handler(event, context, (error, result) => {
    if (error || !context.callbackWaitsForEmptyEventLoop) done(error, result)
    else whenIdle = () => resolve(result)
  })
  if (typeof Object(returned).then === 'function') resolve(returned)
  else whenIdle ??= () => resolve(null)
})

async function main() {
  process.on('SIGINT', () => {}) // Ctrl+C reaches this process too, and dyna lets the invocation finish
  process.on('beforeExit', () => whenIdle?.())
  const input = /** @type {import('node:net').Socket} */ (process.stdin)
  const handler = await load()
  respond('ok', '')
  for await (const line of createInterface({ input })) {
    input.unref()
    await invoke(handler, JSON.parse(line)).then((result) => respond('ok', JSON.stringify(result) ?? 'null')).catch(fail)
    whenIdle = undefined
    input.ref()
  }
}

main().catch(fail).finally(() => process.exit())
