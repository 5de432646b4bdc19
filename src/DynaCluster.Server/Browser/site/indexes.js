// A table's indexes, and how far a new one is filled.
import { html, useState } from './library.js'
import { cluster, dynamo } from './api.js'
import { IndexFields } from './create-table.js'
import { DialogButton } from './dialog.js'
import { useAnswer } from './hooks.js'
import { Grid } from './parts.js'
import { describeKeys, indexesOf, keysOf } from './schema.js'
import { definitionsOf, indexOf } from './table-definition.js'
import { count } from './text.js'

/** @param {{ table: TableDescription, name: string }} props */
function Backfill({ table, name }) {
  const status = useAnswer(() => cluster('ClusterStatus'), [], 1000)
  const report = status.value?.indexes.find((one) => one.table === table.TableName && one.index === name)
  const done = Number(report?.backfilledItems ?? (status.value ? table.ItemCount : 0))
  return html`<progress aria-label="Backfill of ${name}" max=${table.ItemCount || 1} value=${done} />
    ${` ${count(done)} of ${count(table.ItemCount)}`}`
}

/** @param {TabProps} props */
export function Indexes({ table, reload }) {
  /** @type {(update: object, more?: object) => Promise<void>} */
  const change = (update, more) =>
    dynamo('UpdateTable', { TableName: table.TableName, GlobalSecondaryIndexUpdates: [update], ...more }).then(reload)
  const { ReadCapacityUnits = 0, WriteCapacityUnits = 0 } = table.ProvisionedThroughput ?? {}
  const blank = { reads: `${ReadCapacityUnits}`, writes: `${WriteCapacityUnits}` }
  const [draft, setDraft] = useState(/** @type {Fields} */ (blank))
  const isProvisioned = ReadCapacityUnits > 0, needs = ['dynamodb:UpdateTable', table.TableName]
  async function create() {
    await change({ Create: indexOf(draft, isProvisioned) }, { AttributeDefinitions: definitionsOf([draft]) })
    setDraft(blank)
  }
  const rows = indexesOf(table).map(({ IndexName, IndexStatus, Projection, ...index }) => [
    IndexName,
    IndexStatus ? 'global' : 'local',
    describeKeys(keysOf(table, index)),
    Projection.NonKeyAttributes?.join(', ') ?? Projection.ProjectionType,
    IndexStatus === 'CREATING' ? html`<${Backfill} table=${table} name=${IndexName} />` : IndexStatus ?? 'ACTIVE',
    count(index.ItemCount ?? 0),
    IndexStatus && html`<${DialogButton} key=${IndexName} look="link bad" title="Delete ${IndexName}" verb="Delete"
      text="Delete" needs=${needs} act=${() => change({ Delete: { IndexName } })}>
      <p>Queries on this index will fail. The table's items are not deleted.</p>
    <//>`,
  ])
  return html`
    <${DialogButton} look="primary" title="Create index" verb="Create" needs=${needs} act=${create}>
      <${IndexFields} index=${draft} change=${setDraft} isProvisioned=${isProvisioned} />
    <//>
    <${Grid} label="Indexes" rows=${rows}
      empty="This table has no secondary indexes. An index lets you query items by a different key."
      head=${['Name', 'Kind', 'Key', 'Projection', 'Status', 'Items', 'Action']} />`
}
