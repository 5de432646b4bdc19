// The list of tables. Counts are DescribeTable's: no item is read for them.
import { html, useState } from './library.js'
import { dynamo, shellWord } from './api.js'
import { useAnswer } from './hooks.js'
import { Button, Choice, Command, DialogButton, Field, Grid, Pending, count, size } from './parts.js'
import { KEY_TYPES, describeKeys, indexesOf, keysOf } from './values.js'

const PAGE_TABLES = 50

export const KeyFields = () => html`
  <div class="row">
    <${Field} label="Partition key" name="HASH" required />
    <${Choice} label="Type of the partition key" name="HASHType" options=${KEY_TYPES} />
  </div>
  <div class="row">
    <${Field} label="Sort key" name="RANGE" placeholder="none" />
    <${Choice} label="Type of the sort key" name="RANGEType" options=${KEY_TYPES} />
  </div>`

/** What was typed into KeyFields, as the API has it. */
export function schemaOf(fields) {
  const kinds = ['HASH', 'RANGE'].filter((kind) => fields[kind])
  return {
    KeySchema: kinds.map((kind) => ({ AttributeName: fields[kind], KeyType: kind })),
    AttributeDefinitions: kinds.map((kind) => ({ AttributeName: fields[kind], AttributeType: fields[kind + 'Type'] })),
  }
}

export async function listTables() {
  const names = []
  let page = {}
  do {
    page = await dynamo('ListTables', { ExclusiveStartTableName: page.LastEvaluatedTableName })
    names.push(...page.TableNames)
  } while (page.LastEvaluatedTableName)
  return names
}

async function create(fields) {
  await dynamo('CreateTable', { TableName: fields.table, BillingMode: 'PAY_PER_REQUEST', ...schemaOf(fields) })
  location.hash = `#/tables/${fields.table}`
}

const describe = (TableName) => dynamo('DescribeTable', { TableName }).then((answer) => answer.Table, () => undefined)

export function Tables() {
  const [filter, setFilter] = useState('')
  const [limit, setLimit] = useState(PAGE_TABLES)
  const names = useAnswer(listTables, [], 5000)
  const found = (names.value ?? []).filter((name) => name.toLowerCase().includes(filter.toLowerCase()))
  const shown = found.slice(0, limit)
  const endpoint = shellWord(location.origin)
  const tables = useAnswer(() => Promise.all(shown.map(describe)), [shown.join()], 15_000)
  const rows = shown.map((name) => {
    const table = tables.value?.find((one) => one?.TableName === name)
    const facts = !table ? Array(5).fill('…') : [
      table.TableStatus, describeKeys(keysOf(table)), indexesOf(table).length, count(table.ItemCount),
      size(table.TableSizeBytes),
    ]
    return [html`<a href="#/tables/${name}">${name}</a>`, ...facts]
  })
  return html`
    <div class="row">
      <${Field} label="Find a table" type="search" onInput=${(event) => setFilter(event.target.value)} />
      <${DialogButton} look="primary end" title="Create table" verb="Create" act=${create}>
        <${Field} label="Table name" name="table" required /><${KeyFields} />
      <//>
    </div>
    <${Pending} answer=${names} />
    ${names.value?.length === 0 && html`<section>
      <h2>No tables yet</h2><p>Create a table here, or point your application at this server:</p>
      <${Command} text="export AWS_ENDPOINT_URL_DYNAMODB=${endpoint} AWS_ENDPOINT_URL_DYNAMODB_STREAMS=${endpoint}" />
    </section>`}
    ${names.value?.length > 0 && html`<${Grid} label="Tables" rows=${rows} empty="No table name matches the search."
      head=${['Name', 'Status', 'Key', 'Indexes', 'Items', 'Size']} />`}
    ${found.length > limit
      && html`<${Button} onClick=${() => setLimit(limit + PAGE_TABLES)}>
        Show more of ${count(found.length)} tables
      <//>`}`
}
