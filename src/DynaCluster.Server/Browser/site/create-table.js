// The form that creates a table with its indexes and settings.
import { html, useState } from './library.js'
import { Dialog } from './dialog.js'
import { AddButton, Button, Checkbox, Choice, Field, bindTo } from './forms.js'
import { RECOVERY_DAYS_MAX, STREAM_VIEWS, UNITS_DEFAULT, createTable } from './table-definition.js'
import { KEY_TYPES } from './values.js'

const INDEXES_MAX = { GSI: 20, LSI: 5 }
const NAME_RULE =
  { required: true, pattern: '[\\w.\\-]{3,255}', title: '3 to 255 letters, digits, and the signs _ . -' }

/** @typedef {{ bind: ReturnType<typeof bindTo> }} Bound */

/** An LSI has the table's partition key. @param {Bound & { isLocal?: boolean }} props */
const KeyFields = ({ bind, isLocal }) => html`<div class="row">
  ${!isLocal && html`<${Field} label="Partition key" size="14" required ...${bind('partition')} />
    <${Choice} label="Type of the partition key" options=${KEY_TYPES} ...${bind('partitionType', 'S')} />`}
  <${Field} label="Sort key" size="14" required=${isLocal} placeholder=${isLocal ? '' : 'none'} ...${bind('sort')} />
  <${Choice} label="Type of the sort key" options=${KEY_TYPES} ...${bind('sortType', 'S')} />
</div>`

/** @param {Bound} props */
const UnitFields = ({ bind }) => html`
  <${Field} label="Read units" type="number" min="1" required ...${bind('reads', UNITS_DEFAULT)} />
  <${Field} label="Write units" type="number" min="1" required ...${bind('writes', UNITS_DEFAULT)} />`

/** @param {{ index: Fields, change: (index: Fields) => void, isProvisioned: boolean } & Children} props */
export function IndexFields({ index, change, isProvisioned, children }) {
  const bind = bindTo(index, change), isLocal = index.kind === 'LSI'
  return html`<div class="row"><${Field} label="Index name" ...${NAME_RULE} ...${bind('name')} />${children}</div>
    <${KeyFields} bind=${bind} isLocal=${isLocal} />
    <div class="row">
      <${Choice} label="Projection" options=${['ALL', 'KEYS_ONLY', 'INCLUDE']} ...${bind('projection', 'ALL')} />
      ${index.projection === 'INCLUDE'
        && html`<${Field} label="Included attributes" placeholder="title, price" required ...${bind('included')} />`}
      ${isProvisioned && !isLocal && html`<${UnitFields} bind=${bind} />`}
    </div>`
}

/** @param {{ close: () => void }} props */
export function CreateTable({ close }) {
  const [table, setTable] = useState(/** @type {Fields} */ ({}))
  const [indexes, setIndexes] = useState(/** @type {Fields[]} */ ([]))
  const bind = bindTo(table, setTable), isProvisioned = table.billing === 'PROVISIONED'
  async function create() {
    await createTable(table, indexes)
    location.hash = `#/tables/${table.name}`
  }
  const streams = { '': 'No stream', ...Object.fromEntries(STREAM_VIEWS.map((view) => [view, view])) }
  return html`<${Dialog} title="Create table" verb="Create" act=${create} close=${close}>
    <${Field} label="Table name" ...${NAME_RULE} ...${bind('name')} /><${KeyFields} bind=${bind} />
    <div class="row">
      <${Choice} label="Capacity" options=${{ PAY_PER_REQUEST: 'On-demand', PROVISIONED: 'Provisioned' }}
        ...${bind('billing', 'PAY_PER_REQUEST')} />
      ${isProvisioned && html`<${UnitFields} bind=${bind} />`}
    </div>
    <div class="row">
      <${Choice} label="Stream" options=${streams} ...${bind('stream')} />
      <${Field} label="TTL attribute" placeholder="none" needs=${['dynamodb:UpdateTimeToLive']} ...${bind('ttl')} />
      <${Checkbox} label="Point-in-time recovery" needs=${['dynamodb:UpdateContinuousBackups']}
        onChange=${({ target }) => setTable({ ...table, recovery: target.checked ? 'on' : '' })} />
      ${table.recovery && html`<${Field} label="Recovery period in days" type="number" min="1" max=${RECOVERY_DAYS_MAX}
        required ...${bind('days', RECOVERY_DAYS_MAX)} />`}
    </div>
    ${indexes.map((index, i) => html`<fieldset>
      <legend>${index.kind === 'GSI' ? 'Global' : 'Local'} secondary index</legend>
      <${IndexFields} ...${{ index, isProvisioned }}
        change=${(/** @type {Fields} */ next) => setIndexes(indexes.with(i, next))}>
        <${Button} class="end" aria-label="Remove index ${i + 1}" onClick=${() => setIndexes(indexes.toSpliced(i, 1))}>
          Remove
        <//>
      <//>
    </fieldset>`)}
    <div class="row">
      ${Object.entries(INDEXES_MAX).map(([kind, most]) => html`<${AddButton}
        disabled=${indexes.filter((one) => one.kind === kind).length >= most}
        add=${() => setIndexes([...indexes, { kind }])}>Add ${kind}<//>`)}
      <span class="quiet">An LSI cannot be added later.</span>
    </div>
  <//>`
}
