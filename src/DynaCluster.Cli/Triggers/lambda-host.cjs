// Runs a Node.js Lambda handler for dyna trigger. Each line of standard input is an event. A line of standard output
// with the mark reports that the handler is loaded, or its result. The handler's own output has no mark.
const { randomUUID } = require('node:crypto')
const { createInterface } = require('node:readline')
const { PassThrough } = require('node:stream')
const { text: readText } = require('node:stream/consumers')
const { pathToFileURL } = require('node:url')

/** @typedef {(event: unknown, context: object, done: (error: unknown, result?: unknown) => void) => unknown} Handler */
/** @typedef {(event: unknown, response: PassThrough, context: object) => unknown} StreamingHandler */

const [file, name, mark, timeoutMs] = process.argv.slice(1)
const write = process.stdout.write.bind(process.stdout)

/** The text that a streaming handler has written, which is not encoded again. */
class Streamed {
  /** @param {string} text */
  constructor(text) {
    this.text = text
  }
}

/** @type {(handler: StreamingHandler) => Handler} */
const streamifyResponse = (handler) => async (event, context) => {
  const response = Object.assign(new PassThrough(), { setContentType() {} })
  const [text] = await Promise.all([readText(response), (async () => handler(event, response, context))()])
  return new Streamed(text)
}

/** @type {(result: unknown) => string} */
const encode = (result) => result instanceof Streamed ? result.text : JSON.stringify(result) ?? 'null'

/**
 * Whether a handler has no way to call back. Its length omits rest parameters and those with defaults.
 * @type {(handler: Handler) => boolean}
 */
function takesOnlyEvent(handler) {
  const source = Function.prototype.toString.call(handler)
  return handler.length === 1 && /^[\w$\s]*(=>|\([^,()]*\))/.test(source) && !/\barguments\b|native code/.test(source)
}

/**
 * Whether a handler is finished when it returns this value. One that has only started its work may return a timer, a
 * Boolean or a list of requests, and one that calls back later may return anything.
 * @type {(handler: Handler, returned: unknown) => boolean}
 */
function isResult(handler, returned) {
  if (handler.length >= 3 || returned === undefined) return false
  const object = Object(returned)
  const isData = returned === null || typeof returned === 'string'
    || [Object.prototype, null].includes(Object.getPrototypeOf(returned))
  return 'batchItemFailures' in Object(object.toJSON?.() ?? object) || (isData && takesOnlyEvent(handler))
}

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
  const from = (/** @type {PassThrough} */ response) => response // an event source has no use for HTTP's metadata
  Object.assign(globalThis, { awslambda: { streamifyResponse, HttpResponseStream: { from } } })
  const loaded = await import(pathToFileURL(file).href)
  const handler = [loaded, loaded.default].map((root) => name.split('.').reduce((part, key) => part?.[key], root))
    .find((found) => typeof found === 'function')
  if (!handler) throw new Error(`${file} exports no function ${name}`)
  return handler
}

/** Completes the present invocation when the event loop is empty. @type {(() => void) | undefined} */
let whenIdle

/** A handler returns a result or calls back. @type {(handler: Handler, event: unknown) => Promise<unknown>} */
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
  if (typeof Object(returned).then === 'function' || isResult(handler, returned)) resolve(returned)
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
    await invoke(handler, JSON.parse(line)).then((result) => respond('ok', encode(result))).catch(fail)
    whenIdle = undefined
    input.ref()
  }
}

main().catch(fail).finally(() => process.exit())
