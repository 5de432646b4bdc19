// Items as plain JSON, in the format of dyna export: numbers keep all digits, and a marker names the other types.
import { checkedItem } from './validation.js'
import { isObject, mapValues, typeOf } from './values.js'

const MARKERS = ['$SS', '$NS', '$BS', '$B', '$M']
/** @param {object} object */
const isMarker = (object) => Object.keys(object).length === 1 && MARKERS.includes(typeOf(object))

/** `line` is empty for compact output, or else a line break and the indentation. @typedef {string} Line */

/** @type {(brackets: string, members: string[], line: Line) => string} */
const enclose = ([open, close], members, line) => line && members.length > 0
  ? `${open}${line}  ${members.join(`,${line}  `)}${line}${close}` : open + members.join(',') + close

/** @type {(item: Item, line?: Line) => string} */
export const toJson = (item, line = '') => enclose('{}', Object.entries(item).map(([name, value]) =>
  `${JSON.stringify(name)}:${line && ' '}${valueToJson(value, line && `${line}  `)}`), line)

/** JSON does not allow +1, .5, 1. or 01, which a user may have typed. @param {string} text */
const numberToJson = (text) =>
  text.replace(/^\+?(-?)0*(\d?)/, (_, sign, digit) => sign + (digit || 0)).replace(/\.(?!\d)/, '')

/** The members of a set, as a JSON array. @type {(value: Value, space: string) => string} */
export const setToJson = ({ SS, NS, BS = [] }, space) =>
  `[${(NS?.map(numberToJson) ?? (SS ?? BS).map((text) => JSON.stringify(text))).join(`,${space}`)}]`

/** @type {(value: Value, line?: Line) => string} */
export function valueToJson(value, line = '') {
  const type = typeOf(value), space = line && ' '
  const marked = (/** @type {string} */ content) => `{"$${type}":${space}${content}}`
  if (value.L) return enclose('[]', value.L.map((member) => valueToJson(member, line && `${line}  `)), line)
  if (value.M) return isMarker(value.M) ? marked(toJson(value.M, line)) : toJson(value.M, line)
  if (value.N) return numberToJson(value.N)
  if (value.NULL) return 'null'
  if (type === 'S' || type === 'BOOL') return JSON.stringify(value[type])
  return marked(type === 'B' ? JSON.stringify(value.B) : setToJson(value, space))
}

class Digits {
  /** @param {string} text */
  constructor(text) { this.text = text }
}

/** Like JSON.parse, but without rounding. @type {(text: string) => unknown} */
export const parseJson = (text) => JSON.parse(text, (_, value, /** @type {{ source?: string }} */ context = {}) => {
  if (typeof value !== 'number') return value
  if (!context.source) throw new Error('this browser cannot read JSON numbers without rounding them')
  return new Digits(context.source)
})

/** Converts a result of parseJson to DynamoDB JSON, without checking it. @type {(json: unknown) => object} */
export function withTypes(json) {
  if (json instanceof Digits) return { N: json.text }
  if (Array.isArray(json)) return { L: json.map(withTypes) }
  if (!isObject(json)) return json === null ? { NULL: true } : typeof json === 'string' ? { S: json } : { BOOL: json }
  if (!isMarker(json)) return { M: mapValues(json, withTypes) }
  if (isObject(json.$M)) return { M: mapValues(json.$M, withTypes) }
  if (Array.isArray(json.$NS)) return { NS: json.$NS.map((one) => one instanceof Digits ? one.text : one) }
  return { [typeOf(json).slice(1)]: json[typeOf(json)] }
}

/** @param {unknown} json A result of parseJson. */
export const plainItem = (json) => checkedItem(isObject(json) ? mapValues(json, withTypes) : json)
