// The graphs of a table or GSI: consumed units against the limit, and throttled requests, by minute.
import { html } from './library.js'
import { cluster, serverNow } from './api.js'
import { Chart } from './chart.js'
import { useAnswer } from './hooks.js'
import { byStart, minuteLabel, minutesUntil } from './minutes.js'
import { Folded, Grid, MissingNodes, PendingOrDenied } from './parts.js'
import { count, countOf, figure } from './text.js'

const POLL_MS = 5000
const LAG_MS = 1500 // the server counts what is reported so soon after the end of a minute for that minute
const EXCESS = 'would have been throttled, because requests came faster than the limit after the burst capacity was '
  + 'used up. The line averages each minute, and so hides such peaks.'

/** @param {string} table */
export const useCapacity = (table) =>
  useAnswer(async () => ({ ...await cluster('CapacityStatus', { table }), nowMs: serverNow() }), [], POLL_MS)

/** Says why the figures are missing or incomplete. @param {{ answer: Answer<CapacityStatus> }} props */
export function CapacityState({ answer }) {
  const { unreachableNodes = [], unreachableGroups: groups = [] } = answer.value ?? {}
  return html`<${PendingOrDenied} answer=${answer} what="this table's capacity"
      action="the permission dynacluster:CapacityStatus" />
    ${groups.length > 0 && html`<p class="notice warn">
      ${`History or scaling activity is missing, because these groups did not respond: ${groups.join(', ')}.`}
    </p>`}
    <${MissingNodes} nodes=${unreachableNodes} />`
}

/**
 * A minute that the response lacks had no traffic. The minutes before its first one are unknown, because the samples
 * start again when the table's coordinator changes.
 * @param {BucketStatus} bucket
 * @param {number[]} times
 */
function minutesOf(bucket, times) {
  const known = byStart(bucket.lastHour.minutes)
  return times.map((start, i) => {
    const isOpen = i === times.length - 1
    const latest = known.get(Math.max(...[...known.keys()].filter((one) => one <= start)))
    const { units = 0, replicatedUnits = 0, throttled = 0 } = known.get(start) ?? {}
    const limit = Number(isOpen ? bucket.limit : latest?.limit ?? 0)
    return { start, isOpen, isKnown: isOpen || !!latest, units, replicatedUnits, throttled: Number(throttled), limit }
  })
}

/** @typedef {{ title: string, resource: ResourceStatus, times: number[] }} GraphProps */

/** @param {GraphProps & { bucket: BucketStatus }} props */
function Units({ title, bucket, times, resource }) {
  const { units, replicatedUnits, excessUnits } = bucket.lastHour
  const minutes = minutesOf(bucket, times), isReplicated = replicatedUnits > 0
  const limitName = resource.isOnDemand ? 'Maximum' : 'Provisioned'
  /** The average of the current minute would look like a drop. @param {'units' | 'replicatedUnits'} member */
  const rates = (member) => minutes.map((one) => one.isKnown && !one.isOpen ? one[member] / 60 : null)
  const limits = minutes.map((one) => one.limit || null)
  const lines = [
    { label: 'Consumed', values: rates('units') },
    ...limits.some(Boolean) ? [{ label: limitName, values: limits, isDashed: true }] : [],
    ...isReplicated ? [{ label: 'Of which replicated', values: rates('replicatedUnits') }] : [],
  ]
  const table = () => html`<${Grid} label=${title}
    head=${['Minute', 'Units', 'Units/s', `${limitName}/s`, ...isReplicated ? ['Replicated units'] : []]}
    rows=${minutes.filter((one) => one.isKnown).reverse().map((one) => [
      minuteLabel(one), count(one.units), one.isOpen ? '–' : figure(one.units / 60),
      one.limit ? count(one.limit) : 'none', ...isReplicated ? [count(one.replicatedUnits)] : [],
    ])} />`
  return html`<${Chart} unit="units/s" ...${{ title, times, lines }}>
    <p>${`${countOf(units, 'unit')} in the last hour, ${count(minutes.at(-1)?.units ?? 0)} in the current minute.`}</p>
    ${resource.mode === 'THROUGHPUT_MODE_OFF' && Number(bucket.limit) > 0 && html`
      <p class=${excessUnits > 0 ? 'warn' : 'quiet'}>
        ${excessUnits > 0 ? `${countOf(Math.ceil(excessUnits), 'unit')} ${EXCESS}`
          : 'Nothing would have been throttled.'}
      </p>`}
    <${Folded} summary="As a table" content=${table} />
  <//>`
}

/** @param {GraphProps} props */
function Throttled({ title, resource, times }) {
  const buckets = [resource.reads, resource.writes]
  const [reads, writes] = buckets.map((bucket) => minutesOf(bucket, times))
  const lines = Object.entries({ Reads: reads, Writes: writes })
    .map(([label, minutes]) => ({ label, values: minutes.map((one) => one.isKnown ? one.throttled : null) }))
  const table = () => html`<${Grid} label=${title} head=${['Minute', 'Reads', 'Writes']}
    rows=${reads.flatMap((one, i) => one.isKnown || writes[i].isKnown
      ? [[minuteLabel(one), count(one.throttled), count(writes[i].throttled)]] : []).reverse()} />`
  const totals = buckets.map((bucket) => Number(bucket.lastHour.throttled))
  return html`<${Chart} unit="per minute" ...${{ title, times, lines }}>
    <p class=${totals.some(Boolean) ? 'bad' : ''}>
      ${`${countOf(totals[0], 'read')}, ${countOf(totals[1], 'write')} throttled in the last hour.`}
    </p>
    <${Folded} summary="As a table" content=${table} />
  <//>`
}

/**
 * `nowMs` is the server's time when the resource was read, and `span` the number of minutes to draw.
 * @param {{ resource: ResourceStatus, nowMs: number, span?: number }} props
 */
export function Consumption({ resource, nowMs, span }) {
  const { reads, writes, index } = resource
  const times = minutesUntil([...reads.lastHour.minutes, ...writes.lastHour.minutes], nowMs - LAG_MS, span)
  const suffix = index && ` of ${index}`
  return html`<div class="graphs">
    <${Units} title="Reads${suffix}" bucket=${reads} ...${{ resource, times }} />
    <${Units} title="Writes${suffix}" bucket=${writes} ...${{ resource, times }} />
    <${Throttled} title="Throttled requests${suffix}" ...${{ resource, times }} />
  </div>`
}
