// Attribute values and their display. A number is never stored as a JavaScript number.
import { shorten } from './text.js'

/** @type {Record<string, string>} */
export const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary (Base64)' }
/** @type {Record<string, string>} */
export const TYPES = {
  ...KEY_TYPES, BOOL: 'Boolean', NULL: 'Null', L: 'List', M: 'Map', SS: 'String set', NS: 'Number set',
  BS: 'Binary set',
}

/** @param {object} value */
export const typeOf = (value) => /** @type {keyof Value} */ (Object.keys(value)[0])

/**
 * Attributes may be named constructor or __proto__.
 * @type {<T>(object: Record<string, T> | undefined, name: string) => T | undefined}
 */
export const own = (object, name) => object && Object.hasOwn(object, name) ? object[name] : undefined
/** @param {unknown} json @returns {json is Record<string, unknown>} */
export const isObject = (json) => json != null && Object.getPrototypeOf(json) === Object.prototype
/** @type {<T, U>(object: Record<string, T>, change: (value: T, name: string) => U) => Record<string, U>} */
export const mapValues = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value, name)]))

/** The whole value on one line. Equal values give equal texts. @type {(value: Value) => string} */
export function show(value) {
  const { L, M } = value
  const set = value.NS ?? value.BS ?? value.SS?.map((text) => JSON.stringify(text))
  return set ? `<<${set.toSorted().join(', ')}>>`
    : L ? `[${L.map(show).join(', ')}]`
    : M ? `{${Object.keys(M).sort().map((name) => `${name}: ${show(M[name])}`).join(', ')}}`
    : value.NULL ? 'null' : value.N ?? value.B ?? JSON.stringify(value.S ?? value.BOOL)
}

/** One short line, but a number is never cut. @param {Value} value */
export const preview = (value) => value.N ?? shorten(value.S || show(value))

/** The names of all attributes, after the `first` ones. @type {(items: Item[], first: string[]) => string[]} */
export const namesOf = (items, first) => [...new Set([...first, ...[...new Set(items.flatMap(Object.keys))].sort()])]
