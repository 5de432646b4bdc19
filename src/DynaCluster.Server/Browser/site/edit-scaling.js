// The form for the auto scaling of a table or GSI.
import { html, useState } from './library.js'
import { cluster } from './api.js'
import { Dialog } from './dialog.js'
import { Button, Choice, Field } from './forms.js'
import { SERVICE, draftOf, partsOf, stepsOf } from './scaling.js'
import { applyInOrder } from './steps.js'
import { count } from './text.js'

/** @import { Direction, Draft } from './scaling.js' */

/** @type {Direction[]} */
const DIRECTIONS = ['reads', 'writes']
const STATES = { off: 'Off', tracking: 'Track a target utilization' }
const BOUNDS_ONLY = 'Only bounds and scheduled actions'

/** @param {{ direction: Direction, bucket: BucketStatus, draft: Draft, change: (draft: Draft) => void }} props */
function DirectionFields({ direction, bucket: { limit, scaling }, draft, change }) {
  const { state, percents } = draft
  /** @param {'state' | 'min' | 'max'} name */
  const bind = (name) => ({
    value: draft[name], onInput: (/** @type {FieldEvent} */ { target }) => change({ ...draft, [name]: target.value }),
  })
  const hasSchedules = Boolean(scaling?.schedules.length)
  const offersBounds = hasSchedules || scaling?.policies.length === 0
  const deleted = !scaling || state === 'tracking' ? []
    : state === 'off' ? ['the bounds', ...partsOf(scaling), 'the scaling activities']
    : partsOf({ ...scaling, schedules: [] })
  const number = { type: 'number', required: true }
  return html`<fieldset><legend>${direction === 'reads' ? 'Reads' : 'Writes'}
      <span class="quiet">${` (now ${count(limit)} per second)`}</span></legend>
    <div class="row">
      <${Choice} label="Scaling of ${direction}" options=${{ ...STATES, ...offersBounds && { bounds: BOUNDS_ONLY } }}
        ...${bind('state')} />
      ${state !== 'off' && html`<${Field} label="Minimum units" ...${number} min="1" ...${bind('min')} />
        <${Field} label="Maximum units" ...${number} min=${draft.min} ...${bind('max')} />`}
      ${state === 'tracking' && [...percents].map(([name, percent]) => html`<${Field} ...${number} min="10" max="90"
        label="Target utilization (%)${percents.size > 1 ? ` of ${name}` : ''}" step="any" value=${percent}
        onInput=${({ target }) => change({ ...draft, percents: new Map(percents).set(name, target.value) })} />`)}
    </div>
    ${deleted.length > 0 && html`<p class="warn">${`This deletes ${new Intl.ListFormat('en').format(deleted)}. `
      + `The units stay as they are.${state === 'off' && hasSchedules
        ? ` To keep the scheduled actions, choose "${BOUNDS_ONLY}".` : ''}`}</p>`}
  </fieldset>`
}

/** @typedef {{ resource: ResourceStatus, isGlobal: boolean, reload: () => void }} ScalingProps */

/** @param {ScalingProps & { close: () => void }} props */
function ScalingDialog({ resource, isGlobal, reload, close }) {
  const [shown] = useState(resource) // the form's first values must not follow the polls
  const [drafts, setDrafts] = useState({ reads: draftOf(shown, 'reads'), writes: draftOf(shown, 'writes') })
  const { table, index } = shown
  /** @param {ResourceStatus} current */
  const plan = (current) =>
    DIRECTIONS.flatMap((direction) => stepsOf({ shown, current, direction, draft: drafts[direction] }))
  async function save() {
    const current = (await cluster('CapacityStatus', { table })).resources.find((one) => one.index === index)
    if (!current) throw new Error(`The index ${index} no longer exists. Press Cancel.`)
    await applyInOrder(plan(current)).finally(reload)
  }
  /** @type {(direction: Direction) => (draft: Draft) => void} */
  const changer = (direction) => (draft) => setDrafts({ ...drafts, [direction]: draft })
  const all = plan(shown).map(({ operation }) => [`${SERVICE}:${operation}`])
  return html`<${Dialog} title="Auto scaling of ${index ? `the index ${index}` : table}" verb="Save" needs=${{ all }}
    act=${save} close=${close}>
    <p class="quiet">Each minute, the provisioned units are adjusted so that consumption stays near the target
      ${' '}utilization. When you save new bounds, the units move into them. Cooldowns are kept.</p>
    ${DIRECTIONS.map((direction) => html`<${DirectionFields} direction=${direction} bucket=${shown[direction]}
      draft=${drafts[direction]} change=${changer(direction)} />`)}
    ${isGlobal && html`<p class="notice warn">${'This is a global table. All regions share the scaling of writes, and '
      + 'adding a replica requires it. Reads are scaled separately in each region.'}</p>`}
  <//>`
}

/** @param {ScalingProps} props */
export function EditScaling(props) {
  const [isOpen, setOpen] = useState(false)
  const { resource } = props
  return html`<${Button} class="end" needs=${['dynamodb:UpdateTable', resource.table]} onClick=${() => setOpen(true)}>
      ${resource.reads.scaling || resource.writes.scaling ? 'Edit auto scaling' : 'Turn on auto scaling'}
    <//>
    ${isOpen && html`<${ScalingDialog} ...${props} close=${() => setOpen(false)} />`}`
}
