// The differences between two versions of an item.
import { html } from './library.js'
import { pathText } from './paths.js'
import { count, shorten } from './text.js'
import { TYPES, namesOf, own, show, typeOf } from './values.js'

const SHOWN_MAX = 50, CONTEXT_CHARACTERS = 20

/** @typedef {{ path: AttributePath, before?: Value, after?: Value }} Difference */

/** @type {(before?: Value, after?: Value, path?: AttributePath) => Difference[]} */
export function differences(before, after, path = []) {
  if (before?.M && after?.M) {
    return namesOf([before.M, after.M], [])
      .flatMap((name) => differences(own(before.M, name), own(after.M, name), [...path, name]))
  }
  if (before?.L && after?.L) {
    return (before.L.length > after.L.length ? before.L : after.L)
      .flatMap((_, i) => differences(before.L?.[i], after.L?.[i], [...path, i]))
  }
  const [old, now] = [before, after].map((value) => value && `${typeOf(value)} ${show(value)}`)
  return old === now ? [] : [{ path, before, after }]
}

/** Long values are shown from just before their first difference. @param {Difference} difference */
function lineOf({ path, before, after }) {
  const [old, now] = [before, after].map((value) => value ? show(value) : '')
  let same = 0
  while (same < old.length && old[same] === now[same]) same++
  const from = same > 3 * CONTEXT_CHARACTERS ? same - CONTEXT_CHARACTERS : 0
  const isRetyped = before && after && typeOf(before) !== typeOf(after)
  /** @type {(value: Value, text: string) => string} */
  const excerpt = (value, text) =>
    (from ? '…' : '') + shorten(text.slice(from)) + (isRetyped ? ` (${TYPES[typeOf(value)]})` : '')
  return html`<li>
    <bdi>${shorten(pathText(path))}</bdi>${!before ? ' added: ' : !after ? ' removed: ' : ': '}
    ${before && html`<del>${excerpt(before, old)}</del>`}${before && after && ' → '}
    ${after && html`<ins>${excerpt(after, now)}</ins>`}
  </li>`
}

/** @param {{ before?: Item, after?: Item }} props */
export function Diff({ before = {}, after = {} }) {
  const all = differences({ M: before }, { M: after })
  return html`<ul class="diff">
    ${all.slice(0, SHOWN_MAX).map(lineOf)}
    ${all.length > SHOWN_MAX && html`<li>and ${count(all.length - SHOWN_MAX)} more</li>`}
  </ul>`
}
