// The form for a table's billing mode, and for the provisioned units or on-demand maximums of the table and its GSIs.
import { html, useState } from './library.js'
import { Dialog } from './dialog.js'
import { Button, Choice, Field } from './forms.js'
import { UNITS_DEFAULT } from './table-definition.js'
import { changeThroughput, isOnDemand, unitsIn } from './throughput.js'

const MODES = { onDemand: 'On-demand', provisioned: 'Provisioned' }

/** The read limits that other regions have set for themselves. @param {Replica} replica */
function overridesOf(replica) {
  return [{ ...replica, IndexName: '' }, ...replica.GlobalSecondaryIndexes ?? []].flatMap((one) => {
    const units = one.ProvisionedThroughputOverride?.ReadCapacityUnits
      ?? one.OnDemandThroughputOverride?.MaxReadRequestUnits
    return units ? `${units} for ${one.IndexName || 'the table'} in ${replica.RegionName}` : []
  })
}

/** @param {{ replicas: Replica[], wantsOnDemand: boolean }} props */
function GlobalNote({ replicas, wantsOnDemand }) {
  const overrides = replicas.flatMap(overridesOf)
  return html`<p class="notice warn">${[
    `This is a global table, so the changes also apply in ${replicas.map((one) => one.RegionName).join(', ')}.`,
    wantsOnDemand ? 'A new read maximum or billing mode replaces the read limit that a region has set for itself.'
      : 'Changing the read or write units gives every region these read units, even if it has set its own.',
    overrides.length > 0 && `Other regions have these read limits: ${overrides.join('; ')}.`,
  ].filter(Boolean).join(' ')}</p>`
}

/** @param {{ table: TableDescription, reload: () => void, close: () => void }} props */
function CapacityDialog({ table: latest, reload, close }) {
  const [table] = useState(latest) // the form's first values must not follow the polls
  const [wantsOnDemand, setOnDemand] = useState(isOnDemand(table))
  const [units, setUnits] = useState(() => unitsIn(table))
  /** @param {FieldEvent} event */
  function chooseMode({ target }) {
    const onDemand = target.value === 'onDemand', usual = onDemand ? '' : UNITS_DEFAULT
    setOnDemand(onDemand)
    setUnits(onDemand === isOnDemand(table) ? unitsIn(table)
      : new Map([...units.keys()].map((index) => [index, { reads: usual, writes: usual }])))
  }
  const save = () => changeThroughput(table, wantsOnDemand, units).finally(reload)
  const groups = [...units].map(([index, own]) => html`<fieldset>
    <legend>${index ? `Index ${index}` : `Table ${table.TableName}`}</legend>
    <div class="row">${/** @type {const} */ ([['reads', 'Read'], ['writes', 'Write']]).map(([kind, word]) => html`
      <${Field} label=${wantsOnDemand ? `Maximum ${word.toLowerCase()} units` : `${word} units`} type="number" min="1"
        required=${!wantsOnDemand} placeholder=${wantsOnDemand ? 'No maximum' : ''} value=${own[kind]}
        onInput=${({ target }) => setUnits(new Map(units).set(index, { ...own, [kind]: target.value }))} />`)}
    </div>
  </fieldset>`)
  return html`<${Dialog} title="Edit capacity" verb="Save" needs=${['dynamodb:UpdateTable', table.TableName]}
    act=${save} close=${close}>
    <div class="row">
      <${Choice} label="Billing mode" options=${MODES} value=${wantsOnDemand ? 'onDemand' : 'provisioned'}
        onChange=${chooseMode} />
    </div>
    <p class="quiet">${wantsOnDemand
      ? 'Units are per second, and a maximum is optional. Auto scaling keeps its settings, but is inactive.'
      : 'Units are per second. Even outside the bounds of auto scaling, they stay until it next adjusts them.'}</p>
    ${groups}
    ${Boolean(table.Replicas?.length)
      && html`<${GlobalNote} replicas=${table.Replicas} wantsOnDemand=${wantsOnDemand} />`}
  <//>`
}

/** @param {{ table: TableDescription, reload: () => void }} props */
export function EditCapacity({ table, reload }) {
  const [isOpen, setOpen] = useState(false)
  return html`<${Button} class="end" needs=${['dynamodb:UpdateTable', table.TableName]} onClick=${() => setOpen(true)}>
      Edit capacity
    <//>
    ${isOpen && html`<${CapacityDialog} ...${{ table, reload }} close=${() => setOpen(false)} />`}`
}
