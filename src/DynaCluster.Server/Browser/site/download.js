// Writes items to a file that the browser downloads.
import { toJson, valueToJson } from './plain-json.js'
import { own } from './values.js'

/** @type {Record<string, (item: Item) => string>} */
export const JSON_FORMATS =
  { 'JSON Lines': (item) => toJson(item), 'DynamoDB JSON': (Item) => JSON.stringify({ Item }) }

/**
 * Like dyna export --spreadsheet, this puts an apostrophe before text that could be a formula.
 * @param {Value} [value]
 */
function csvCell(value) {
  if (!value || value.N) return value?.N ?? ''
  const text = (value.S ?? value.B ?? valueToJson(value)).replace(/^'*[=+\-@\t\r]/, "'$&")
  return /^$|[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

/** @type {(name: string, parts: BlobPart[]) => void} */
export function saveFile(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }))
  Object.assign(document.createElement('a'), { href, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

/**
 * Only CSV is limited to the `columns`.
 * @type {(name: string, format: string, items: Item[], columns: string[]) => void}
 */
export function saveItems(name, format, items, columns) {
  if (format in JSON_FORMATS) {
    saveFile(`${name}.jsonl`, items.map((item) => `${JSON_FORMATS[format](item)}\n`))
    return
  }
  const header = columns.map((S) => csvCell({ S }))
  const lines = items.map((item) => `${columns.map((column) => csvCell(own(item, column)))}\r\n`)
  saveFile(`${name}.csv`, [`\ufeff${header}\r\n`, ...lines])
}
