// The heat map: a column for each part of the hash ring, and a row for each minute, the newest on top.
import { html, useState } from './library.js'
import { cluster, serverNow } from './api.js'
import { useAnswer } from './hooks.js'
import { byStart, minuteLabel, minuteText, minutesUntil } from './minutes.js'
import { Folded, Grid, MissingNodes, PendingOrDenied } from './parts.js'
import { TableChoice } from './table-choice.js'
import { count, countOf } from './text.js'

const PARTS = 256
const LEVELS = 5
const POLL_MS = 10_000
const LARGE_STEP = 16
const ROW_PIXELS_MAX = 16, MAP_PIXELS_MAX = 360
const MOVES = new Map([
  ['ArrowLeft', [0, -1]], ['ArrowRight', [0, 1]], ['ArrowUp', [-1, 0]], ['ArrowDown', [1, 0]],
  ['Home', [0, -PARTS]], ['End', [0, PARTS]],
])

/** @type {(value: number, length: number) => number} */
const clamp = (value, length) => Math.min(Math.max(value, 0), length - 1)
/** @type {(from: number, to: number) => string} */
const rangeOf = (from, to) => from < to ? `${count(from)}–${count(to)}` : count(to)
/** @type {(row: { cells: number[], total: number }, part: number) => string} */
const shareOf = (row, part) => `${Math.round(100 * row.cells[part] / row.total)}%`

/**
 * The upper bound doubles from each level to the next, so that a hot part stands out at any load.
 * @param {number} most
 */
function levelsOf(most) {
  /** @param {number} level */
  const lowest = (level) => level === 1 ? 1 : Math.floor(most / 2 ** (LEVELS + 1 - level)) + 1
  return Array.from({ length: LEVELS }, (_, i) => i + 1)
    .map((level) => ({ level, from: lowest(level), to: level === LEVELS ? most : lowest(level + 1) - 1 }))
    .filter(({ from, to }) => from <= to)
}

/**
 * Everything that depends only on the response, so that a move of the pointer does not compute it again.
 * @param {string} table
 */
async function readMap(table) {
  const { minutes, unreachableNodes } = await cluster('HeatMap', { table })
  const known = byStart(minutes)
  const rows = minutesUntil(minutes, serverNow()).toReversed().map((start, i) => {
    const cells = known.get(start)?.requests.map(Number) ?? Array(PARTS).fill(0)
    const most = Math.max(...cells), total = cells.reduce((sum, requests) => sum + requests, 0)
    return { start, isOpen: i === 0, cells, most, total, busiest: cells.indexOf(most) }
  })
  const hottest = rows.reduce((best, row) => row.most > best.most ? row : best)
  const levels = levelsOf(hottest.most).map((level) => ({
    ...level,
    path: rows.flatMap(({ cells }, y) => cells
      .map((requests, x) => requests >= level.from && requests <= level.to ? `M${x} ${y}h1v1h-1z` : '')).join(''),
  }))
  return { rows, hottest, levels, unreachableNodes }
}

/** @param {{ map: Awaited<ReturnType<typeof readMap>> }} props */
function Cells({ map: { rows, hottest, levels } }) {
  // The selection names its minute, so that it stays on its cell when new rows arrive.
  const [selected, select] = useState(/** @type {{ start: number, part: number }?} */ (null))
  const isSelected = rows.some((row) => row.start === selected?.start)
  const { start, part } = selected && isSelected ? selected : { start: hottest.start, part: hottest.busiest }
  const y = rows.findIndex((row) => row.start === start), row = rows[y]
  /** @type {(down: number, right: number) => void} */
  const moveTo = (down, right) => select({ start: rows[clamp(down, rows.length)].start, part: clamp(right, PARTS) })
  /** @param {PointerEvent & { currentTarget: Element }} event */
  function point(event) {
    const box = event.currentTarget.getBoundingClientRect()
    moveTo(Math.floor((event.clientY - box.top) / box.height * rows.length),
      Math.floor((event.clientX - box.left) / box.width * PARTS))
  }
  /** @param {KeyboardEvent} event */
  function press(event) {
    const move = MOVES.get(event.key), step = event.shiftKey ? LARGE_STEP : 1
    if (!move || event.altKey || event.ctrlKey || event.metaKey) return
    event.preventDefault()
    moveTo(y + move[0] * step, part + move[1] * step)
  }
  const height = Math.min(rows.length * ROW_PIXELS_MAX, MAP_PIXELS_MAX)
  return html`<div class="heat">
      <div class="axis times">
        ${[rows[0], rows[rows.length - 1]].map((one) => html`<span>${minuteText(one.start)}</span>`)}
      </div>
      <svg viewBox="0 0 ${PARTS} ${rows.length}" height=${height} preserveAspectRatio="none" tabindex="0"
        role="application" aria-label="Requests by part and minute. Use the arrow keys to read the cells."
        onPointerMove=${point} onPointerDown=${point} onKeyDown=${press}
        onPointerLeave=${(/** @type {PointerEvent} */ event) => event.pointerType === 'mouse' && select(null)}>
        ${levels.map(({ level, path }) => html`<path class="cells heat${level}" d=${path} />`)}
        <path class="edge" d="M0 1H${PARTS}" />
        <rect class="cursor" x=${part - 0.5} y=${y} width="2" height="1" />
      </svg>
      <div class="axis parts"><span>Part 0</span><span>Hash ring</span><span>Part ${PARTS - 1}</span></div>
    </div>
    <p class="readout" aria-live=${isSelected ? 'polite' : 'off'}>
      ${`${isSelected ? 'Part' : 'Busiest: part'} ${part} at ${minuteLabel(row)}: `}
      ${countOf(row.cells[part], 'request')}
      ${row.total > 0 && `, ${shareOf(row, part)} of that minute`}
    </p>`
}

/** `table` is a table's name, or empty for all tables. @param {{ table: string }} props */
export function HeatMap({ table }) {
  const answer = useAnswer(() => readMap(table), [], POLL_MS)
  const map = answer.value
  /** @type {(level: number, text: string) => View} */
  const swatch = (level, text) => html`<span><span class="swatch heat${level}" />${text}</span>`
  const busiest = () => html`<${Grid} label="Busiest parts"
    head=${['Minute', 'Requests', 'Busiest part', 'Its requests', 'Its share']}
    rows=${map?.rows.filter((row) => row.total > 0)
      .map((row) => [minuteLabel(row), count(row.total), row.busiest, count(row.most), shareOf(row, row.busiest)])} />`
  return html`<${PendingOrDenied} answer=${answer} what="the heat map" action="the permission dynacluster:HeatMap" />
    <${MissingNodes} nodes=${map?.unreachableNodes} />
    ${map?.hottest.most === 0 && html`<p class="quiet">There were no requests for keys in the last hour.</p>`}
    ${map && map.hottest.most > 0 && html`<div class=${answer.error ? 'stale' : ''}>
      <div class="legend">
        <span class="quiet">Requests per minute</span>${swatch(0, '0')}
        ${map.levels.map(({ level, from, to }) => swatch(level, rangeOf(from, to)))}
      </div>
      <${Cells} map=${map} />
      <p class="quiet">A vertical stripe usually means a hot key. The minute above the dashed line is incomplete.
        ${' '}Point at a cell or use the arrow keys to see its estimated count.</p>
      <${Folded} summary="As a table" content=${busiest} />
    </div>`}`
}

/** @param {PageProps} props */
export const HeatMapPage = ({ query }) => html`<div class="row"><${TableChoice} query=${query} /></div>
  <section aria-label="Heat map"><${HeatMap} key=${query.table} table=${query.table ?? ''} /></section>`
