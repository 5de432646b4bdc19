// The graphs of the Capacity tab: consumed units against the limit, and throttled requests, by minute.
import { html } from './library.js'
import { figure, roundUp } from './history.js'
import { MINUTE_MS, byStart, minuteText, minutesUntil } from './minutes.js'
import { Folded, Grid, count, countOf } from './parts.js'

const LEFT = 46, RIGHT = 354, TOP = 8, BOTTOM = 128
const LAG_MS = 1500 // the server counts what is reported so soon after the end of a minute for that minute

const perSecond = (units) => units / 60
const rounded = (value) => count(value >= 100 ? Math.round(value) : value.toPrecision(3))
const timeOf = (minute) => minuteText(minute.start) + (minute.isOpen ? ' (so far)' : '')

/**
 * The minutes of a BucketStatus, from its first known one to the current one. A later minute that is missing had no
 * traffic. Earlier minutes are left out, because the history starts again when the table's coordinator changes.
 */
function minutesOf(bucket, starts) {
  const known = byStart(bucket.lastHour.minutes)
  const first = starts.findIndex((start) => known.has(start))
  let limit = 0
  return starts.map((start, slot) => {
    const isOpen = slot === starts.length - 1
    const { units = 0, replicatedUnits = 0, throttled = 0, limit: own = limit } = known.get(start) ?? {}
    limit = isOpen ? Number(bucket.limit) : own
    return { start, slot, isOpen, units, replicatedUnits, throttled: Number(throttled), limit }
  }).slice(first) // -1 leaves only the current minute
}

function scalesOf(starts, values) {
  const most = roundUp(Math.max(0, ...values) || 2)
  const x = (slot) => Number((LEFT + (RIGHT - LEFT) * slot / starts.length).toFixed(1))
  const y = (value) => Number((BOTTOM - (BOTTOM - TOP) * value / most).toFixed(1))
  return { starts, most, x, y }
}

/** `describe` gives the text that is shown while the pointer is on a minute. */
function Axes({ title, scales: { starts, most, x, y }, minutes, describe, children }) {
  return html`<svg viewBox="0 0 360 148" role="img" aria-label="${title} by minute. The same data follows as a table.">
    ${[0, most / 2, most].map((value) => html`<path class="rule" d="M${LEFT} ${y(value)}H${RIGHT}" />
      <text class="quiet" x=${LEFT - 6} y=${y(value) + 4} text-anchor="end">${figure(value)}</text>`)}
    <text class="quiet" x=${LEFT} y="144">${minuteText(starts[0])}</text>
    <text class="quiet" x=${RIGHT} y="144" text-anchor="end">${minuteText(starts.at(-1) + MINUTE_MS)}</text>
    ${children}
    ${minutes.map((minute) => html`<rect class=${minute.isOpen ? 'minute open' : 'minute'} x=${x(minute.slot)} y=${TOP}
      width=${x(1) - LEFT} height=${BOTTOM - TOP}><title>${timeOf(minute)}: ${describe(minute)}</title></rect>`)}
  </svg>`
}

/** A step for each minute, with a gap where `heightOf` gives no value. */
function steps({ x, y }, minutes, heightOf) {
  return minutes.map((minute, i) => {
    const value = heightOf(minute)
    if (value === undefined) return ''
    const isJoined = i > 0 && heightOf(minutes[i - 1]) !== undefined
    return `${isJoined ? 'L' : 'M'}${x(minute.slot)} ${y(value)}H${x(minute.slot + 1)}`
  }).join('')
}

function Units({ title, bucket, starts, resource }) {
  const { units, replicatedUnits, excessUnits } = bucket.lastHour
  const minutes = minutesOf(bucket, starts)
  const complete = minutes.slice(0, -1) // the average of the current minute would look like a drop
  const limitName = resource.isOnDemand ? 'Maximum' : 'Provisioned'
  const scales = scalesOf(starts, [...complete.map((one) => perSecond(one.units)), ...minutes.map((one) => one.limit)])
  const isReplicated = replicatedUnits > 0
  const head = ['Minute', 'Units', 'Units/s', `${limitName}/s`, ...isReplicated ? ['Replicated units'] : []]
  const cellsOf = (minute) => [
    timeOf(minute), count(minute.units), minute.isOpen ? '–' : rounded(perSecond(minute.units)),
    minute.limit ? count(minute.limit) : 'none', ...isReplicated ? [count(minute.replicatedUnits)] : [],
  ]
  const describe = (minute) => cellsOf(minute).map((cell, i) => `${head[i]}: ${cell}`).slice(1).join(', ')
  const table = () => html`<${Grid} label=${title} head=${head} rows=${minutes.toReversed().map(cellsOf)} />`
  return html`<section aria-label=${title}>
    <h2>${title} <span class="quiet">units/s</span></h2>
    <${Axes} ...${{ title, scales, minutes, describe }}>
      <path class="line limit hue1" d=${steps(scales, minutes, (one) => one.limit || undefined)} />
      <path class="line consumed hue0" d=${steps(scales, complete, (one) => perSecond(one.units))} />
      ${isReplicated && html`
        <path class="line replicated hue2" d=${steps(scales, complete, (one) => perSecond(one.replicatedUnits))} />`}
    <//>
    <div class="legend">
      <strong class="hue0">━ Consumed</strong>
      ${isReplicated && html`<strong class="hue2">━ Of which replicated</strong>`}
      <strong class="hue1">${Number(bucket.limit) ? `╍ ${limitName}: ${count(bucket.limit)}` : 'No maximum'}</strong>
    </div>
    <p>${`${countOf(units, 'unit')} in the last hour, ${count(minutes.at(-1).units)} in the current minute.`}</p>
    ${resource.mode === 'THROUGHPUT_MODE_OFF' && Number(bucket.limit) > 0 && html`
      <p class=${excessUnits > 0 ? 'warn' : 'quiet'}>
        ${`${excessUnits > 0 ? countOf(Math.ceil(excessUnits), 'unit') : 'Nothing'} would have been throttled.`}
      </p>`}
    <${Folded} summary="As a table" content=${table} />
  </section>`
}

function Throttled({ resource: { reads, writes }, starts }) {
  const title = 'Throttled requests'
  const sides = [reads, writes].map((bucket) => minutesOf(bucket, starts))
  const minutes = sides.toSorted((one, other) => other.length - one.length)[0].map((minute) => ({
    ...minute, counts: sides.map((side) => side.find((one) => one.start === minute.start)?.throttled ?? 0),
  }))
  const scales = scalesOf(starts, [2, ...minutes.map(({ counts }) => counts[0] + counts[1])])
  const { x, y } = scales
  const bar = ({ slot, isOpen }, from, height, hue) => height > 0 && html`
    <path class="bar ${hue} ${isOpen ? 'open' : ''}"
      d="M${x(slot + 0.2)} ${y(from)}V${y(from + height)}H${x(slot + 0.8)}V${y(from)}Z" />`
  const describe = ({ counts }) => `${countOf(counts[0], 'read')}, ${countOf(counts[1], 'write')}`
  const table = () => html`<${Grid} label=${title} head=${['Minute', 'Reads', 'Writes']}
    rows=${minutes.toReversed().map((minute) => [timeOf(minute), ...minute.counts.map(count)])} />`
  const totals = [reads, writes].map((bucket) => Number(bucket.lastHour.throttled))
  return html`<section aria-label=${title}>
    <h2>${title} <span class="quiet">per minute</span></h2>
    <${Axes} ...${{ title, scales, minutes, describe }}>
      ${minutes.map((one) => [bar(one, 0, one.counts[0], 'hue4'), bar(one, one.counts[0], one.counts[1], 'hue3')])}
    <//>
    <div class="legend"><strong class="hue4">■ Reads</strong><strong class="hue3">■ Writes</strong></div>
    <p class=${totals.some(Boolean) ? 'bad' : ''}>${`${describe({ counts: totals })} throttled in the last hour.`}</p>
    <${Folded} summary="As a table" content=${table} />
  </section>`
}

/** `resource` is a ResourceStatus, and `nowMs` the server's time when it was read. */
export function Consumption({ resource, nowMs }) {
  const starts = minutesUntil([...resource.reads.lastHour.minutes, ...resource.writes.lastHour.minutes], nowMs - LAG_MS)
  return html`<div class="graphs">
    <${Units} title="Reads" bucket=${resource.reads} ...${{ resource, starts }} />
    <${Units} title="Writes" bucket=${resource.writes} ...${{ resource, starts }} />
    <${Throttled} ...${{ resource, starts }} />
  </div>`
}
