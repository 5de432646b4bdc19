// A table's changes as they happen.
import { html, useMemo, useState } from './library.js'
import { dynamo } from './api.js'
import { Diff } from './diff.js'
import { DialogButton } from './dialog.js'
import { Button, Choice, Form, Submit } from './forms.js'
import { useAnswer } from './hooks.js'
import { Folded, Grid, Pending } from './parts.js'
import { itemName, keyNamesOf } from './schema.js'
import { RECORDS_MAX, Tail } from './stream-tail.js'
import { STREAM_VIEWS } from './table-definition.js'
import { clock, countOf } from './text.js'
import { preview } from './values.js'

/** @param {{ change: StreamRecord['dynamodb'] }} props */
function RecordDetails({ change }) {
  const { OldImage, NewImage, Keys } = change
  return useMemo(() => html`
    ${OldImage && NewImage && html`<${Diff} before=${OldImage} after=${NewImage} />`}
    <${Folded} summary=${OldImage && NewImage ? 'Whole record' : preview({ M: NewImage ?? OldImage ?? Keys })}
      content=${() => html`<pre>${JSON.stringify(change, null, 2)}</pre>`} />`, [change])
}

/** @param {{ arn: string, keys: string[] } & Children} props */
function Changes({ arn, keys, children }) {
  const [tail, setTail] = useState(() => new Tail(arn))
  const [isPaused, setPaused] = useState(false)
  const answer = useAnswer(async () => isPaused ? tail : tail.read(), [tail, isPaused], 1000)
  const rows = tail.records.map(({ eventID, eventName, userIdentity, dynamodb: change }) => [
    clock(change.ApproximateCreationDateTime * 1000),
    eventName + (userIdentity ? ' (expired)' : ''),
    itemName(keys, change.Keys),
    html`<${RecordDetails} key=${eventID} change=${change} />`,
  ])
  return html`
    <div class="row">
      <${Button} onClick=${() => setPaused(!isPaused)}>${isPaused ? 'Resume' : 'Pause'}<//>
      <${Button} disabled=${tail.includesPast} onClick=${() => { setTail(new Tail(arn, true)); setPaused(false) }}>
        Show earlier changes
      <//>
      ${answer.value && html`<span class="quiet">${isPaused ? 'Paused' : 'Live'}: ${countOf(tail.total, 'change')}
        ${tail.total > RECORDS_MAX && `, of which these are the last ${RECORDS_MAX}`}
        ${tail.hasGap && '; changes made during a long pause were skipped'}</span>`}
      ${children}
    </div>
    <${Pending} answer=${answer} />
    <${Grid} label="Changes" head=${['Time', 'Event', 'Key', 'Change']} rows=${rows}
      empty="New changes to the table will appear here." />`
}

/** @param {TabProps} props */
export function Stream({ table, reload }) {
  /** @param {object} StreamSpecification */
  const set = (StreamSpecification) =>
    dynamo('UpdateTable', { TableName: table.TableName, StreamSpecification }).then(reload)
  /** @param {Fields} fields */
  const turnOn = (fields) => set({ StreamEnabled: true, ...fields })
  const { StreamEnabled, StreamViewType } = table.StreamSpecification ?? {}
  const needs = ['dynamodb:UpdateTable', table.TableName]
  if (StreamEnabled) {
    return html`${StreamViewType !== STREAM_VIEWS[0] && html`<p class="notice warn">
      This stream has the view type ${StreamViewType}. To see what each MODIFY changed, use ${STREAM_VIEWS[0]}.
    </p>`}
    <${Changes} key=${table.LatestStreamArn} arn=${table.LatestStreamArn} keys=${keyNamesOf(table)}>
      <${DialogButton} look="bad end" title="Turn stream off" verb="Turn off" needs=${needs}
        act=${() => set({ StreamEnabled: false })}><p>Stream consumers will receive no further changes.</p><//>
    <//>`
  }
  return html`<section><${Form} act=${turnOn}>
    <p>This table has no stream. A stream keeps each change for at least 24 hours.</p>
    <div class="row">
      <${Choice} label="Stream view type" name="StreamViewType" options=${STREAM_VIEWS} />
      <${Submit} needs=${needs}>Turn stream on<//>
    </div>
  <//></section>`
}
