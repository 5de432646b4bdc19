// A time series chart, drawn by uPlot. The legend shows the values at the pointer, or at the arrow keys' position.
import { html, useLayoutEffect, useRef, useState } from './library.js'
import { uPlot } from './library-charts.js'
import { clock, figure } from './text.js'

const HEIGHT = 150, HUES = 6
const MOVES = new Map([['ArrowLeft', -1], ['ArrowRight', 1], ['Home', -Infinity], ['End', Infinity]])
const DARK = matchMedia('(prefers-color-scheme: dark)')

document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href: 'library-charts.css' }))

const tick = new Intl.NumberFormat('en', { maximumSignificantDigits: 3, notation: 'compact' }).format

/**
 * A line has one value for each time; null is a gap.
 * @typedef {{ label: string, values: (number | null)[], isDashed?: boolean }} Line
 */

/**
 * A canvas cannot use CSS variables, so the colours come from the legend.
 * @type {(box: HTMLElement, lines: Line[]) => uPlot.Options}
 */
function optionsOf(box, lines) {
  /** @param {number} i */
  const colour = (i) => () => getComputedStyle(box.nextElementSibling?.children[i] ?? box).color
  const axis =
    { stroke: colour(0), ticks: { show: false }, font: '11px system-ui', grid: { stroke: '#8884', width: 1 } }
  return {
    width: box.clientWidth, height: HEIGHT, ms: 1, legend: { show: false }, padding: [8, 16, 0, 0],
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, _least, most) => [0, (most || 1) * 1.1] } },
    axes: [
      {
        ...axis, size: 24, space: 50, incrs: [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
        values: (_, times) => times.map((time) => clock(time).slice(0, 5)),
      },
      { ...axis, size: 48, values: (_, values) => values.map(tick) },
    ],
    series: [{}, ...lines.map(({ isDashed }, i) => ({
      stroke: colour(i + 1), width: 2, dash: isDashed ? [6, 5] : [],
      points: { show: true, size: 3, width: 0, fill: colour(i + 1) },
    }))],
  }
}

/** @param {{ title: string, unit: string, times: number[], lines: Line[] } & Children} props */
export function Chart({ title, unit, times, lines, children }) {
  const box = useRef(/** @type {HTMLElement?} */ (null))
  const plot = useRef(/** @type {uPlot?} */ (null))
  const [cursor, setCursor] = useState(/** @type {number?} */ (null))
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement} */ (box.current)
    const hooks = { setCursor: [() => setCursor(plot.current?.cursor.idx ?? null)] }
    const made = new uPlot({ ...optionsOf(element, lines), hooks }, [times, ...lines.map((one) => one.values)], element)
    const redraw = () => made.setSize({ width: element.clientWidth, height: HEIGHT })
    const resizes = new ResizeObserver(redraw)
    resizes.observe(element)
    DARK.addEventListener('change', redraw)
    plot.current = made
    return () => {
      resizes.disconnect()
      DARK.removeEventListener('change', redraw)
      made.destroy()
    }
  }, [lines.map((line) => line.label).join()])
  useLayoutEffect(() => plot.current?.setData([times, ...lines.map((line) => line.values)]), [times, lines])

  // Nodes record their points at different moments, so the legend starts at the latest time that most lines have.
  const filled = times.map((_, i) => lines.filter((line) => line.values[i] !== null).length)
  const latest = filled.lastIndexOf(Math.max(...filled.slice(-3)))
  const at = Math.min(cursor ?? latest, times.length - 1)
  /** @param {KeyboardEvent} event */
  function press(event) {
    const move = MOVES.get(event.key)
    if (!move || event.altKey || event.ctrlKey || event.metaKey) return
    event.preventDefault()
    const time = times[Math.min(Math.max(at + move, 0), times.length - 1)]
    plot.current?.setCursor({ left: plot.current.valToPos(time, 'x'), top: 1 })
  }
  return html`<section aria-label=${title}>
    <h3>${title} <span class="quiet">${unit}</span></h3>
    <div class="chart" ref=${box} tabindex="0" role="slider" aria-label="Time in the graph ${title}" aria-valuemin="0"
      aria-valuemax=${times.length - 1} aria-valuenow=${at} aria-valuetext=${clock(times[at])} onKeyDown=${press} />
    <div class="legend values" aria-live=${cursor === null ? 'off' : 'polite'}>
      <span class="quiet">${clock(times[at])}</span>
      ${lines.map(({ label, values: { [at]: value }, isDashed }, i) => html`<strong class="hue${i % HUES}">
        ${`${isDashed ? '╍' : '━'} ${label}: ${value === null ? '–' : figure(value)}`}
      </strong>`)}
    </div>
    ${children}
  </section>`
}
