// The graphs of MetricHistory, in sections, with a line for each node and one for their total.
import { html, useMemo } from './library.js'
import { cluster } from './api.js'
import { Chart } from './chart.js'
import { Choice, bindTo } from './forms.js'
import { useAnswer } from './hooks.js'
import { MINUTE_MS } from './minutes.js'
import { Folded, Grid, PendingOrDenied } from './parts.js'
import { navigate } from './route.js'
import { nodeLabel } from './status.js'
import { clock, figure } from './text.js'

const STEP_MS = 10_000
const SPANS = [5, 15, 30, 60]
/** The words for a unit. @type {Record<string, string>} */
const UNITS = { '/s': 'per second', 'MB/s': 'MB per second', s: 'seconds', ms: 'milliseconds' }
/** The units of values that can be added up over nodes. */
const ADDITIVE = ['/s', 'MB/s', 'cores', 'MB', 'GB']
/** A series keeps its title, which nodes of all versions share. @type {Record<string, string>} */
const HEADINGS = {
  Ready: 'Ready to serve (1 is yes)', 'Unreachable nodes': 'Other nodes that are unreachable',
  'Groups led': 'Partition groups led', 'Queued writes': 'Writes waiting at leaders',
  CPU: 'CPU use', Memory: 'Memory use',
  'Log syncs': 'Syncs of the log to disk', 'Log write throughput': 'Data written to the log',
  'Log sync wait': 'Wait for the current sync', 'Access denied': 'Requests denied access',
  'Certificate expires in': 'Time until the certificate expires',
}

/** The chosen number of minutes, if any. @param {Fields} query */
export const spanOf = (query) => SPANS.find((span) => `${span}` === query.minutes)

/** @param {{ query: Fields }} props */
export function RangeChoice({ query }) {
  const options = new Map([['', 'All recorded data']])
  for (const span of SPANS) options.set(`${span}`, `Last ${span} minutes`)
  return html`<${Choice} label="Time range" options=${options} ...${bindTo(query, navigate)('minutes')} />`
}

/**
 * Moves a node's points onto the times that all nodes share.
 * @param {NodeHistory} node
 * @param {string} title
 * @param {number[]} times
 */
function valuesOf({ timesMs, series }, title, times) {
  const phase = Number(timesMs.at(-1)) % STEP_MS
  const byTime = new Map(series.find((one) => one.title === title)?.values.map((value, i) =>
    [Math.round((Number(timesMs[i]) - phase) / STEP_MS) * STEP_MS, typeof value === 'number' ? value : null]))
  return times.map((time) => byTime.get(time) ?? null)
}

/** The newest points are left out until every node that has any has recorded its own.
 * @param {import('./chart.js').Line[]} lines */
function totalOf(lines) {
  const ends = lines.map(({ values }) => values.findLastIndex((value) => value !== null))
  const end = Math.min(...ends.filter((one) => one >= Math.max(...ends) - 2))
  return lines[0].values.map((_, i) => i > end || lines.every(({ values }) => values[i] === null) ? null
    : lines.reduce((total, { values }) => total + (values[i] ?? 0), 0))
}

/** @param {{ series: MetricSeries, nodes: NodeHistory[], times: number[] }} props */
function Graph({ series, nodes, times }) {
  const title = HEADINGS[series.title] ?? series.title.replace('p99', '99th percentile')
  const unit = UNITS[series.unit] ?? series.unit
  /** @type {import('./chart.js').Line[]} */
  const lines = nodes.map((node) =>
    ({ label: `Node ${nodeLabel(node.node)}`, values: valuesOf(node, series.title, times) }))
  if (nodes.length > 1 && ADDITIVE.includes(series.unit)) {
    lines.push({ label: 'Total', values: totalOf(lines), isDashed: true })
  }
  const table = () => html`<${Grid} label=${title} head=${['Time', ...lines.map((line) => line.label)]}
    empty="There are no data points."
    rows=${times
      .map((time, i) => [clock(time), ...lines.map(({ values: { [i]: one } }) => one !== null && figure(one))])
      .filter((row) => row.slice(1).some(Boolean)).reverse()} />`
  return html`<${Chart} ...${{ title, unit, times, lines }}>
    <code class="quiet">${series.metric}</code><${Folded} summary="As a table" content=${table} />
  <//>`
}

/** @type {(metrics: ClusterResponses['MetricHistory'], only?: string, minutes?: number) => View} */
function sectionsOf(metrics, only, minutes) {
  const nodes = metrics.nodes.filter((one) => !only || one.node === only), now = Number(metrics.nowMs)
  const age = now - Math.min(...nodes.map((node) => Number(node.timesMs[0] ?? now)))
  const steps = (minutes ?? SPANS.find((span) => span * MINUTE_MS >= age) ?? 60) * MINUTE_MS / STEP_MS
  const times = Array.from({ length: steps + 1 }, (_, i) => now - now % STEP_MS - (steps - i) * STEP_MS)
  const all = metrics.nodes.find((node) => node.series.length > 0)?.series ?? []
  /** @param {MetricSeries} series */
  const hasData = ({ title }) => nodes.some((node) => valuesOf(node, title, times).some((value) => value !== null))
  return html`
    ${nodes.filter((node) => node.silence).map(({ node, silence }) =>
      html`<p class="notice warn">Node ${nodeLabel(node)} is unreachable, so its lines are missing: ${silence}</p>`)}
    ${[...Map.groupBy(all, (series) => series.section)].map(([section, graphs]) => {
      const drawn = graphs.filter(hasData), empty = graphs.filter((one) => !drawn.includes(one))
      return html`<details key=${section} class="group" open>
        <summary><h2>${section}</h2></summary>
        <div class="graphs">
          ${drawn.map((series) => html`<${Graph} key=${series.title} ...${{ series, nodes, times }} />`)}
        </div>
        ${empty.length > 0
          && html`<p class="quiet">No data in this range: ${empty.map((one) => one.title).join('; ')}.</p>`}
      </details>`
    })}`
}

/** Shows all nodes unless `node` is given. @param {{ node?: string, query: Fields }} props */
export function NodeGraphs({ node, query }) {
  const answer = useAnswer(() => cluster('MetricHistory'), [], STEP_MS), minutes = spanOf(query)
  const sections = useMemo(() => answer.value && sectionsOf(answer.value, node, minutes), [answer.value, minutes])
  return html`<${PendingOrDenied} answer=${answer} what="the graphs"
    action="the permission dynacluster:MetricHistory" />
    <div class=${answer.error ? 'stale' : ''}>${sections}</div>
    <p class="quiet">Each node records a point every 10 seconds, and counts the requests that clients sent to it.</p>`
}
