// A table's capacity, time to live, tags and deletion protection, and its deletion.
import { html, useState } from './library.js'
import { dynamo } from './api.js'
import { listTags } from './consistent-indexes.js'
import { Dialog, DialogButton } from './dialog.js'
import { EditCapacity } from './edit-capacity.js'
import { Button, Field, Form } from './forms.js'
import { useAction, useAnswer } from './hooks.js'
import { Folded, Grid, Pending, Problem } from './parts.js'
import { useRecovery } from './recovery.js'
import { count, countOf } from './text.js'
import { isOnDemand, unitsIn } from './throughput.js'
import { own } from './values.js'

/** @typedef {{ attribute: string, expired: number, size: number, isWhole: boolean }} ExpirySample */

const SAMPLE_ITEMS = 1000
const EXPIRY_AGE_MAX_SECONDS = 5 * 365 * 24 * 3600 // like DynamoDB, the server leaves older timestamps alone

/**
 * Counts the items of one Scan page that would be deleted at once.
 * @type {(table: string, attribute: string) => Promise<ExpirySample>}
 */
async function sampleExpiry(TableName, attribute) {
  const { Items, LastEvaluatedKey } = await dynamo('Scan', {
    TableName, Limit: SAMPLE_ITEMS, ProjectionExpression: '#time', ExpressionAttributeNames: { '#time': attribute },
  })
  const ages = Items.map((item) => Date.now() / 1000 - Number(own(item, attribute)?.N))
  const expired = ages.filter((age) => age >= 0 && age <= EXPIRY_AGE_MAX_SECONDS).length
  return { attribute, expired, size: Items.length, isWhole: !LastEvaluatedKey }
}

/** @param {{ TableName: string }} props */
function TimeToLive({ TableName }) {
  const answer = useAnswer(() => dynamo('DescribeTimeToLive', { TableName }), [], 5000)
  const [sample, setSample] = useState(/** @type {ExpirySample?} */ (null))
  const { TimeToLiveStatus: status, AttributeName } = answer.value?.TimeToLiveDescription ?? {}
  const isOn = status?.startsWith('ENABL')
  /** @type {(isEnabled: boolean, attribute?: string) => Promise<void>} */
  const update = (Enabled, attribute) => dynamo('UpdateTimeToLive', {
    TableName, TimeToLiveSpecification: { Enabled, AttributeName: attribute },
  }).then(answer.reload)
  /** @param {Fields} fields */
  const submit = (fields) =>
    isOn ? update(false, AttributeName) : sampleExpiry(TableName, fields.attribute).then(setSample)
  const all = ['UpdateTimeToLive', ...isOn ? [] : ['Scan']].map((action) => [`dynamodb:${action}`, TableName])
  return html`<section><h2>Time to live (TTL)</h2><${Pending} answer=${answer} />
    ${status && html`<${Form} act=${submit}>
      <p>${isOn ? `TTL is on. An item is deleted after the time in its attribute ${AttributeName}.`
        : 'TTL is off. When it is on, an item is deleted after the time in its TTL attribute (Unix seconds).'}</p>
      <div class="row">
        ${!isOn && html`<${Field} label="TTL attribute" name="attribute" required />`}
        <${Button} type="submit" needs=${{ all }}>${isOn ? 'Turn off' : 'Turn on'}<//>
      </div>
    <//>`}
    ${sample && html`<${Dialog} title="Turn on time to live?" verb="Turn on time to live"
      act=${() => update(true, sample.attribute)} close=${() => setSample(null)}>
      <p class=${sample.expired > 0 ? 'notice bad' : ''}>
        ${`${count(sample.expired)} of ${countOf(sample.size, 'item')} would expire now.`}
      </p>
      <p>${sample.isWhole ? 'The sample is the whole table.' : 'This is a sample; the table has more items.'}</p>
      <p>An item is deleted within seconds after the time in ${sample.attribute}. This cannot be undone.</p>
    <//>`}
  </section>`
}

/** @param {{ ResourceArn: string }} props */
function Tags({ ResourceArn }) {
  const tags = useAnswer(() => listTags(ResourceArn), [])
  const removal = useAction()
  /** @param {string} key */
  const remove = (key) => removal.run(() => dynamo('UntagResource', { ResourceArn, TagKeys: [key] }).then(tags.reload))
  /** @param {Fields} tag */
  const set = (tag) => dynamo('TagResource', { ResourceArn, Tags: [tag] }).then(tags.reload)
  const rows = tags.value?.map(({ Key, Value }) => [Key, Value, html`<${Button} class="link" aria-label="Remove ${Key}"
    needs=${['dynamodb:UntagResource', ResourceArn]} onClick=${() => remove(Key)}>Remove<//>`])
  return html`<section><h2>Tags</h2><${Pending} answer=${tags} /><${Problem} error=${removal.error} />
    ${rows && html`<${Grid} label="Tags" head=${['Key', 'Value', 'Action']} rows=${rows} empty="No tags." />`}
    <${Form} act=${set}><div class="row">
      <${Field} label="Key" name="Key" required /><${Field} label="Value" name="Value" />
      <${Button} type="submit" needs=${['dynamodb:TagResource', ResourceArn]}>Set tag<//>
    </div><//>
  </section>`
}

/** @typedef {Omit<TabProps, 'query'>} SettingProps */

/** @param {SettingProps} props */
function Billing({ table, reload }) {
  const rows = [...unitsIn(table)].map(([index, { reads, writes }]) =>
    [index ? `Index ${index}` : 'Table', ...[reads, writes].map((units) => units ? count(units) : 'none')])
  const kind = isOnDemand(table) ? 'Maximum' : 'Provisioned'
  return html`<section aria-label="Capacity">
    <div class="row">
      <h2>${isOnDemand(table) ? 'On-demand' : 'Provisioned'} capacity</h2><${EditCapacity} ...${{ table, reload }} />
    </div>
    <${Grid} label="Units per second" head=${['Of', `${kind} read units`, `${kind} write units`]} rows=${rows} />
    <a href="#/tables/${table.TableName}/capacity">Consumption and auto scaling</a>
  </section>`
}

/** @param {SettingProps} props */
function ProtectionSwitch({ table: { TableName, DeletionProtectionEnabled: isOn }, reload }) {
  const action = useAction()
  const toggle = () =>
    action.run(() => dynamo('UpdateTable', { TableName, DeletionProtectionEnabled: !isOn }).then(reload))
  return html`<${Button} needs=${['dynamodb:UpdateTable', TableName]} onClick=${toggle}>
      Turn ${isOn ? 'off' : 'on'} deletion protection
    <//><${Problem} error=${action.error} />`
}

/** @param {SettingProps} props */
const Protection = ({ table, reload }) => html`<section aria-label="Deletion protection"><h2>Deletion protection</h2>
  <p>${table.DeletionProtectionEnabled ? 'Deletion protection is on, so the table cannot be deleted.'
    : 'Deletion protection is off. When it is on, the table cannot be deleted.'}
    ${Boolean(table.Replicas?.length) && ' Each region has its own setting.'}</p>
  <${ProtectionSwitch} ...${{ table, reload }} />
</section>`

/** @param {SettingProps} props */
function DeletionEffects({ table, reload }) {
  const { TableName } = table, { isOn } = useRecovery(TableName)
  return html`
    <p>${isOn
      ? `This deletes ${TableName} and all its items. From the Tables page, you can restore its last state for 35 days, `
        + 'and earlier times during its recovery period.'
      : `This permanently deletes ${TableName} and all its items.`}
      ${Boolean(table.Replicas?.length) && ' Its replicas in other regions are not deleted.'}</p>
    ${table.DeletionProtectionEnabled && html`
      <p class="notice warn">This table has deletion protection. To delete it, turn that off first.</p>
      <div class="row"><${ProtectionSwitch} ...${{ table, reload }} /></div>`}`
}

/** @param {TabProps} props */
export function Settings({ table, reload }) {
  const { TableName } = table
  /** @param {Fields} fields */
  async function remove(fields) {
    if (fields.table !== TableName) throw new Error(`The name does not match. Type ${TableName} to delete the table.`)
    await dynamo('DeleteTable', { TableName })
    location.hash = '#/tables'
  }
  return html`<${Billing} ...${{ table, reload }} /><${TimeToLive} TableName=${TableName} />
    <${Tags} ResourceArn=${table.TableArn} /><${Protection} ...${{ table, reload }} />
    <section><h2>Table</h2>
      <${Folded} summary="DescribeTable" content=${() => html`<pre>${JSON.stringify(table, null, 2)}</pre>`} />
      <${DialogButton} look="bad" title="Delete table" verb="Delete" act=${remove}
        needs=${['dynamodb:DeleteTable', TableName]}>
        <${DeletionEffects} ...${{ table, reload }} />
        <${Field} label="Type the table name to confirm" name="table" required />
      <//>
    </section>`
}
