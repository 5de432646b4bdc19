// The time axis of the capacity graphs and the heat map, whose responses leave out the minutes without requests.
import { clock } from './text.js'

export const MINUTE_MS = 60_000
const SPANS = [10, 20, 30, 60]

/** @param {number} ms */
export const minuteText = (ms) => clock(ms).slice(0, 5)
/** @param {{ start: number, isOpen: boolean }} minute */
export const minuteLabel = ({ start, isOpen }) => minuteText(start) + (isOpen ? ' (so far)' : '')

/**
 * The start times of the minutes to draw, oldest first. The last one is the current minute, which is incomplete.
 * @param {{ startMs: string }[]} known The minutes in the response.
 * @param {number} nowMs
 * @param {number} [chosen] The number of minutes. By default, it covers all known ones.
 */
export function minutesUntil(known, nowMs, chosen) {
  const starts = known.map((minute) => Number(minute.startMs))
  const last = Math.max(nowMs - nowMs % MINUTE_MS, ...starts)
  const length = chosen
    ?? SPANS.find((span) => starts.every((start) => start > last - span * MINUTE_MS)) ?? Math.max(...SPANS)
  return Array.from({ length }, (_, i) => last - (length - 1 - i) * MINUTE_MS)
}

/** @type {<T extends { startMs: string }>(known: T[]) => Map<number, T>} */
export const byStart = (known) => new Map(known.map((minute) => [Number(minute.startMs), minute]))
