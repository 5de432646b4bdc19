// Fails when the pinned SDK has an operation, a request member or an enum value that the server neither knows nor
// rejects as unsupported. The server ignores unknown members, so a member counts as known if a value of the wrong JSON
// type is rejected. The model is read from the SDK's type declarations. DYNACLUSTER_SERVER names the server to start.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { after, before, test } from 'node:test'
import { until } from './until.mjs'

const endpoint = 'http://127.0.0.1:15470'
const isUnsupported = (answer) => answer.includes('is not supported')

/** Members without which these requests are rejected before the others are examined. */
const needed = {
  CreateTable: { KeySchema: [{ AttributeName: 'a', KeyType: 'HASH' }], AttributeDefinitions: [] },
  RestoreTableFromBackup: { BackupArn: 'arn:aws:dynamodb:us-east-1:000000000000:table/aaa/backup/a' },
  RestoreTableToPointInTime: { SourceTableName: 'aaa', UseLatestRestorableTime: true },
}

let server
before(async () => {
  server = spawn(process.env.DYNACLUSTER_SERVER, ['--ephemeral', '--strict-validation', '--port', '15470'], { stdio: 'ignore' })
  await until('the server is ready', async () => (await fetch(`${endpoint}/readyz`)).ok)
})
after(() => server.kill())

function readShapes(name) {
  const folder = new URL(`../node_modules/@aws-sdk/${name}/dist-types/models/`, import.meta.url)
  const text = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), 'utf8')).join('')
  return new Map([...text.matchAll(/^export interface (\w+) \{\n(.*?)^\}/gms)].map(([, shape, body]) => [
    shape,
    [...body.matchAll(/^ {4}(\w+)(\??): (.+?)( \| undefined)?;$/gm)]
      .map(([, member, mark, type]) => ({ member, type, isRequired: !mark })),
  ]))
}

for (const [name, service] of [['client-dynamodb', 'DynamoDB'], ['client-dynamodb-streams', 'DynamoDBStreams']]) {
  const sdk = await import(`@aws-sdk/${name}`)
  const shapes = readShapes(name)
  const wordsOf = (type) => (shapes.has(type) ? [] : Object.values(sdk[type] ?? {}))

  /** The element type of a list or map, and how to wrap an element. */
  function collection(type) {
    const [, element] = type.match(/^(.+)\[\]$/) ?? []
    const [, value] = type.match(/^Record<string, (.+)>$/) ?? []
    return element ? [element, (one) => [one]] : value ? [value, (one) => ({ aaaa: one })] : []
  }

  function sample(type) {
    const [element, wrap] = collection(type)
    if (element) return wrap(sample(element))
    if (!shapes.has(type)) return wordsOf(type)[0] ?? { number: 1, Date: 1, boolean: false, AttributeValue: { S: 'a' } }[type] ?? 'aaaa'
    return Object.fromEntries(shapes.get(type).filter((one) => one.isRequired).map((one) => [one.member, sample(one.type)]))
  }

  function* membersOf(type, path, put) {
    const [element, wrap] = collection(type)
    if (element) yield* membersOf(element, path, (one) => put(wrap(one)))
    for (const one of shapes.get(type) ?? []) {
      const own = (value) => put({ ...sample(type), [one.member]: value })
      yield [`${path}.${one.member}`, one.type, own]
      yield* membersOf(one.type, `${path}.${one.member}`, own)
    }
  }

  for (const operation of Object.keys(sdk).flatMap((one) => one.match(/^([A-Z]\w+)Command$/)?.[1] ?? [])) {
    test(`${service} ${operation} is known with all its members and values`, async () => {
      async function send(body) {
        for (const [member, value] of Object.entries(needed[operation] ?? {})) {
          if ((body[member] ?? 'aaaa') === 'aaaa') body[member] = value
        }
        const response = await fetch(endpoint, {
          method: 'POST',
          headers: { 'Content-Type': 'application/x-amz-json-1.0', 'X-Amz-Target': `${service}_20120810.${operation}` },
          body: JSON.stringify(body),
        })
        return response.text()
      }

      const declaration = new URL(`../node_modules/@aws-sdk/${name}/dist-types/commands/${operation}Command.d.ts`, import.meta.url)
      const [, input] = readFileSync(declaration, 'utf8').match(/CommandInput extends (\w+)/)
      const plain = await send(sample(input))
      if (plain.includes(`${operation} is not supported`)) return
      const unknown = plain.includes('UnknownOperation') ? [operation] : []
      for (const [path, type, put] of membersOf(input, '', (all) => all)) {
        const answer = await send(put(typeof sample(type) === 'object' ? 7 : { a: 1 }))
        if (!answer.includes('SerializationException') && !isUnsupported(answer)) unknown.push(`${path}: ${answer}`)
        for (const word of wordsOf(type)) {
          // A value is known if it is treated otherwise than one that does not exist.
          const reply = await send(put(word))
          if (!isUnsupported(reply) && reply.replaceAll(`'${word}'`, "'NOPE'") === await send(put('NOPE'))) {
            unknown.push(`${path} = ${word}: ${reply}`)
          }
        }
      }
      assert.deepEqual(unknown, [])
    })
  }
}
