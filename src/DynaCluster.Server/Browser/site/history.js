// The last hour: a graph for each series, a line for each node.
import { html } from './library.js'
import { cluster } from './api.js'
import { useAnswer } from './hooks.js'
import { Folded, Grid, Pending, clock } from './parts.js'

const LEFT = 46, RIGHT = 354, TOP = 8, BOTTOM = 108
const STEP_MS = 10_000
const SPANS_MS = [2, 5, 15, 30, 60].map((minutes) => minutes * 60_000)
const HUES = 6

export const figure = new Intl.NumberFormat('en', { maximumSignificantDigits: 3, notation: 'compact' }).format

export function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value))
  return power * ([1, 2, 4, 6].find((factor) => power * factor >= value) ?? 10)
}

function Graph({ series: { title, unit, metric }, nodes, from, to }) {
  const lines = nodes.map((node) => (node.series.find((one) => one.title === title)?.values ?? [])
    .map((value, i) => ({ node: node.node, at: Number(node.timesMs[i]), value }))
    .filter(({ at, value }) => Number.isFinite(value) && at >= from))
  const points = lines.flat()
  const most = roundUp(points.reduce((high, point) => Math.max(high, point.value), 0) || 1)
  const x = (at) => (LEFT + (RIGHT - LEFT) * (at - from) / (to - from)).toFixed(1)
  const y = (value) => BOTTOM - (BOTTOM - TOP) * value / most
  // Where nothing was measured the line has a gap. It begins where its first interval does.
  const pathOf = (line) => line.map(({ at, value }, i) => i > 0 && at - line[i - 1].at < 1.9 * STEP_MS
    ? `L${x(at)} ${y(value)}`
    : `M${x(Math.max(at - STEP_MS, from))} ${y(value)}H${x(at)}`).join('')
  const table = () => html`<${Grid} label=${title} head=${['Time', 'Node', unit || 'Count']}
    empty="There are no data points."
    rows=${points.toSorted((one, other) => other.at - one.at)
      .map(({ at, node, value }) => [clock(at), node, Number(value.toPrecision(4))])} />`
  return html`<section aria-label=${title}>
    <h2>${title} <span class="quiet">${unit}</span></h2>
    <svg viewBox="0 0 360 128" role="img" aria-label="${title} over time. The same data follows as a table.">
      ${[0, most / 2, most].map((value) => html`<path class="rule" d="M${LEFT} ${y(value)}H${RIGHT}" />
        <text class="quiet" x=${LEFT - 6} y=${y(value) + 4} text-anchor="end">${figure(value)}</text>`)}
      <text class="quiet" x=${LEFT} y="124">${clock(from)}</text>
      <text class="quiet" x=${RIGHT} y="124" text-anchor="end">${clock(to)}</text>
      ${lines.map((line, i) => html`<path class="line hue${i % HUES}" d=${pathOf(line)} />`)}
    </svg>
    <code class="quiet">${metric}</code>
    <${Folded} summary="As a table" content=${table} />
  </section>`
}

export function History() {
  const answer = useAnswer(() => cluster('MetricHistory'), [], STEP_MS)
  if (!answer.value) return html`<${Pending} answer=${answer} />`
  const { nodes } = answer.value
  const to = Number(answer.value.nowMs)
  const age = to - Math.min(...nodes.map((node) => Number(node.timesMs[0] ?? to)))
  const from = to - (SPANS_MS.find((span) => span >= age) ?? Math.max(...SPANS_MS))
  return html`<${Pending} answer=${answer} />
    <div class="row">
      ${nodes.map(({ node, silence }, i) => silence
        ? html`<strong class="bad" title=${silence}>Node ${node} is unreachable</strong>`
        : html`<strong class="hue${i % HUES}">━ Node ${node}</strong>`)}
      <span class="end quiet">Each node records a point every 10 s since it started,
        and counts the requests that clients sent to it.</span>
    </div>
    <div class="graphs">
      ${nodes.find((node) => !node.silence)?.series.map((series) =>
        html`<${Graph} ...${{ series, nodes, from, to }} />`)}
    </div>`
}
