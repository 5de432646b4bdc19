// "Copy as code": the code is taken from the page, and run against the server in each language.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { HANDS, MARKUP, visit } from './visitor.mjs'
import { Server, folder, run } from './servers.mjs'

const REGION = 'eu-north-1'
const server = await Server.start('--region', REGION)
const CONSOLE = `${server.endpoint}/console/#`
const DIGITS = '12345678901234567890123456789012345678'
const TEXT = `${MARKUP} \\ \\n \\u0041 \n\r\t\0 $(exit 1) \`x\` \${x} {0} %s ''' """ `
  + `é 注 😀 \u0085\u2028\u202e\u{e0041}\nJSON\n`
const BYTES = '/wAKgCc=' // not UTF-8
const NAME = `key ${MARKUP}\\\né`

const textItem = (N) => ({ [NAME]: { S: TEXT }, n: { N }, kind: { S: 'text' }, [TEXT]: { S: `${N % 2} ${TEXT}` } })
// Four of these fill a page, so that the code must ask for a second one.
const PAGED = ['1', '2', '3', '4', '5', '6'].map((N) => ({ ...textItem(N), filler: { S: 'x'.repeat(300_000) } }))
const TYPED = {
  id: { B: BYTES }, n: { N: `-0.${DIGITS}` }, [TEXT]: { S: TEXT }, B: { S: 'YQ==' }, Item: { N: DIGITS },
  strings: { SS: [TEXT] }, numbers: { NS: [DIGITS] }, blobs: { BS: [BYTES] },
  yes: { BOOL: true }, ['__proto__']: { S: 'a' },
  M: { M: { BS: { L: [{ B: BYTES }, { B: '' }, { S: '' }, { NULL: true }, { BOOL: false }, { L: [] }, { M: {} }] } } },
}
await server.table('paged', { [NAME]: 'S', n: 'N' }, PAGED, { 'by-kind': { kind: 'S', n: 'N' } })
await server.table('typed', { id: 'B', n: 'N' }, [TYPED])

const sqlText = (text) => `'${text.replaceAll("'", "''")}'`, sqlName = (name) => `"${name.replaceAll('"', '""')}"`
const link = (path, query) => `${CONSOLE}/${path}?${new URLSearchParams(query)}`
const filter = { 'f0.path': JSON.stringify(TEXT), 'f0.type': 'S', 'f0.value': `1 ${TEXT}` }
const typedLink = link('tables/typed/items', { pk: BYTES, sk: TYPED.n.N })
const INSERTED = textItem('9')
const members = Object.entries(INSERTED).map(([name, { S, N }]) => `${sqlText(name)}: ${N ?? sqlText(S)}`)

/** A read has the items that it `prints`. A write has the item that it `stores`, which is deleted before. */
const CASES = [
  { name: 'Scan', url: link('tables/paged/items', filter), prints: [PAGED[0], PAGED[2], PAGED[4]] },
  { name: 'Query', url: link('tables/paged/items', { 'k0.value': TEXT, 'k1.test': '>', 'k1.value': '1' }),
    prints: PAGED.slice(1) },
  { name: 'Query of an index', prints: [PAGED[4], PAGED[2], PAGED[0]],
    url: link('tables/paged/items', { index: 'by-kind', 'k0.value': 'text', order: 'descending', ...filter }) },
  { name: 'Query of a binary key', url: link('tables/typed/items', { 'k0.value': BYTES }), prints: [TYPED],
    isBinary: true },
  { name: 'SELECT', prints: PAGED,
    url: link('partiql', { statement: `SELECT * FROM paged WHERE ${sqlName(NAME)} = ${sqlText(TEXT)}` }) },
  { name: 'GetItem', url: typedLink, operation: 'GetItem', prints: [TYPED], isBinary: true },
  { name: 'PutItem', url: typedLink, operation: 'PutItem', stores: ['typed', TYPED, 'id'], isBinary: true },
  { name: 'PutItem of 300 KB', url: link('tables/paged/items', { pk: TEXT, sk: '6' }), operation: 'PutItem',
    stores: ['paged', PAGED[5], NAME] },
  { name: 'INSERT', stores: ['paged', INSERTED, NAME], isExtra: true,
    url: link('partiql', { statement: `INSERT INTO paged VALUE {${members}}` }) },
]
const LANGUAGES = ['AWS CLI', 'Python (boto3)', 'JavaScript', 'C#']

const env = {
  PATH: process.env.PATH, HOME: process.env.HOME, LANG: 'C.UTF-8', AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b',
  AWS_EC2_METADATA_DISABLED: 'true', AWS_CONFIG_FILE: `${folder}/none`, AWS_DEFAULT_OUTPUT: 'json',
}
const execute = (file, words, more) => run(file, words, { cwd: folder, env: { ...env, ...more }, maxBuffer: 1e8 })
const jsonLines = (text) => text.split('\n').filter(Boolean).map((line) => JSON.parse(line))
function saved(name, text) {
  writeFileSync(`${folder}/${name}`, text)
  return `${folder}/${name}`
}

/** `print` runs the code of a case, and returns the items that it printed, in the form that `expected` gives. */
async function check(one, print, expected = (item) => item) {
  if (one.prints) return assert.deepEqual(await print(), one.prints.map(expected), one.name)
  const [TableName, item, name] = one.stores, Key = { [name]: item[name], n: item.n }
  await server.call('DeleteItem', { TableName, Key })
  await print()
  assert.deepEqual((await server.call('GetItem', { TableName, Key, ConsistentRead: true })).Item, item, one.name)
  if (one.isExtra) await server.call('DeleteItem', { TableName, Key })
}

test('the page gives code for each search, item and statement, with its endpoint and region', async (t) => {
  const user = await visit(t, CONSOLE)
  for (const one of CASES) {
    await user.page.goto('about:blank')
    await user.page.goto(one.url)
    await user.use(user.page.locator(one.operation ? 'dialog' : 'main').getByRole('button', { name: 'Copy as code' }))
    if (one.operation) await user.press(one.operation)
    one.code = {}
    for (const language of LANGUAGES) {
      await user.press(language)
      await user.page.getByRole('button', { name: language, pressed: true }).waitFor()
      one.code[language] = await user.field('Code').textContent()
      assert.ok(one.code[language].includes(server.endpoint) && one.code[language].includes(REGION))
      assert.doesNotMatch(one.code[language], /(?!\n)[\p{C}\p{Zl}]/u)
    }
    assert.equal(await user.page.locator('dialog img').count(), 0)
  }
})

const versionIn = (directory) => spawnSync(`${directory}/aws`, ['--version']).stdout.toString().match(/cli\/(\d)/)?.[1]
const clis = new Map(process.env.PATH.split(':').filter((directory) => existsSync(`${directory}/aws`)).reverse()
  .map((directory) => [versionIn(directory), directory]))
for (const version of ['1', '2']) {
  const skip = !clis.has(version) && `needs version ${version} of the AWS CLI on PATH`
  test(`the commands run with version ${version} of the AWS CLI`, { skip }, async () => {
    for (const one of CASES) {
      const print = async () => (await execute('sh', [saved('code.sh', one.code['AWS CLI'])],
        { PATH: `${clis.get(version)}:${env.PATH}` })).split(/^(?={)/m).filter(Boolean)
        .map((page) => JSON.parse(page)).flatMap((page) => page.Items ?? page.Item)
      // Version 1 cannot take bytes in JSON. It must fail instead of using other bytes.
      await (version === '1' && one.isBinary ? assert.rejects(print, /--cli-binary-format/) : check(one, print))
    }
  })
}

test('the Python code runs', async () => {
  const runner = saved('runner.py', `import base64, json, runpy, sys
def as_json(item): print(json.dumps(item, default=lambda data: base64.b64encode(data).decode()))
runpy.run_path(sys.argv[1], {"print": as_json})`)
  for (const one of CASES) {
    const file = saved('snippet.py', one.code['Python (boto3)'])
    await check(one, async () => jsonLines(await execute('python3', [runner, file])))
  }
})

test('the JavaScript code runs', async () => {
  symlinkSync(resolve('node_modules'), `${folder}/node_modules`)
  const printer = saved('printer.mjs', `console.dir = (item) => console.log(JSON.stringify(item, (_, value) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value))`)
  // The SDK writes an attribute that is named __proto__, but does not return it.
  const readable = (item) => Object.fromEntries(Object.entries(item).filter(([name]) => name !== '__proto__'))
  for (const one of CASES) {
    const file = saved('snippet.mjs', one.code.JavaScript)
    await check(one, async () => jsonLines(await execute('node', ['--import', printer, file])), readable)
  }
})

test('the C# code compiles without warnings, and runs', async () => {
  const [, version] = readFileSync('../../Directory.Packages.props', 'utf8')
    .match(/"AWSSDK.DynamoDBv2" Version="(.+?)"/)
  mkdirSync(`${folder}/csharp`)
  saved('csharp/Snippets.csproj', `<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>
    <OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable><TreatWarningsAsErrors>true</TreatWarningsAsErrors><NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup><PackageReference Include="AWSSDK.DynamoDBv2" Version="${version}" /></ItemGroup></Project>`)
  for (const [i, one] of CASES.entries()) { // a project has only one file with top-level statements
    const [usings, body] = one.code['C#'].split(/^(?=using var)/m)
    saved(`csharp/Case${i}.cs`, `${usings}class Case${i} { public static async Task Run() {\n${body}} }`)
  }
  saved('csharp/Program.cs', `await new Func<Task>[] { ${CASES.map((_, i) => `Case${i}.Run`)} }[int.Parse(args[0])]();`)
  await run('dotnet', ['build', '--disable-build-servers', '--output', 'out'], { cwd: `${folder}/csharp` })
    .catch((error) => assert.fail(error.stdout || error.message))

  // The code prints plain JSON. Its numbers are quoted here, so that all their digits are compared.
  const quoteNumbers = (text) =>
    text.replace(/"(?:[^"\\]+|\\.)*"|(-?\d[\d.]*)/g, (all, digits) => digits ? `"${all}"` : all)
  const plain = ({ M, L, NULL, ...scalar }) =>
    M ? Object.fromEntries(Object.entries(M).map(([name, one]) => [name, plain(one)]))
    : L ? L.map(plain) : NULL ? null : Object.values(scalar)[0]
  for (const [i, one] of CASES.entries()) {
    await check(one, async () => jsonLines(quoteNumbers(await execute('dotnet', ['csharp/out/Snippets.dll', `${i}`]))),
      (M) => plain({ M }))
  }
})

for (const hand of HANDS) {
  test(`${hand}: code is copied, the language is remembered, and Escape leaves the editor open`, async (t) => {
    const user = await visit(t, typedLink, hand)
    await user.type('Value of B', 'edited')
    await user.use(user.page.locator('dialog').getByRole('button', { name: 'Copy as code' }))
    for (const name of ['C#', 'PutItem', 'Copy']) await user.press(name)
    await user.sees('Copied')
    assert.match(await user.clipboard(), /PutItemRequest request = .*\["B"\] = new\(\) { S = "edited" }/s)
    await user.looks('code')
    await user.keys.press('Escape')
    await user.field('Code').waitFor({ state: 'detached' })
    await user.confirm('Cancel')
    await user.follow('PartiQL')
    await user.type('Statement', 'SELECT FROM')
    await user.press('Copy as code')
    await user.sees('Line 1, column')
    await user.confirm('Close')
    await user.type('Statement', 'SELECT * FROM typed')
    await user.press('Copy as code')
    await user.sees('ExecuteStatementAsync')
    await user.looks('code-partiql')
  })
}
