// The files of docs/how-to/import-export.md, as far as they need no options. What is in doubt is refused.
import { parseJson, plainItem } from './plain-json.js'
import { messageOf, shorten } from './text.js'
import { checkedItem } from './validation.js'
import { fromText } from './value-text.js'
import { isObject, own } from './values.js'

/**
 * A key is never a map, so its value tells DynamoDB JSON from plain JSON.
 * @type {(row: unknown, key: KeyAttribute) => Item}
 */
function itemOf(row, key) {
  if (!isObject(row)) throw new Error('the row is not a JSON object')
  const typed = [row, ...Object.keys(row).length === 1 ? [row.Item] : []].filter(isObject).find((one) => {
    const value = own(one, key.name)
    return isObject(value) && key.type in value
  })
  return typed ? checkedItem(typed) : plainItem(row)
}

/** @typedef {[place: string, read: () => Item]} Row */

/** @type {(text: string, key: KeyAttribute) => Row[]} */
function jsonRows(text, key) {
  let whole
  try {
    whole = parseJson(text)
  } catch (error) {
    if (/^\s*(\[|\{\s*\n)/.test(text)) throw error // one document, not one for each line
    return text.split('\n')
      .flatMap((line, i) => line.trim() ? [[`Line ${i + 1}`, () => itemOf(parseJson(line), key)]] : [])
  }
  const rows = isObject(whole) && Array.isArray(whole.Items) && !own(whole, key.name) ? whole.Items : [whole].flat()
  return rows.map((row, i) => [`Item ${i + 1}`, () => itemOf(row, key)])
}

/**
 * @param {string} text
 * @param {string} delimiter
 */
function* csvRecords(text, delimiter) {
  const cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|(?!")([^${delimiter}\r\n]*))([${delimiter}]|\r\n?|\n|$)`, 'y')
  for (let number = 1; cell.lastIndex < text.length; number++) {
    const cells = []
    for (let end = delimiter; end === delimiter;) {
      const match = cell.exec(text)
      if (!match) throw new Error(`Row ${number}: a quoted field has no closing quote, or has text after it`)
      cells.push(match[2] ?? match[1].replaceAll('""', '"'))
      end = match[3]
    }
    if (cells.some((one) => one.trim())) yield { number, cells }
  }
}

/**
 * Columns are text unless they are keys of the table or of an index.
 * @type {(text: string, keys: KeyAttribute[], types: Map<string, string>) => Row[]}
 */
function csvRows(text, keys, types) {
  const first = text.match(/.+/)?.[0] ?? ''
  const delimiter = [',', ';', '\t', '|']
    .find((one) => first.replaceAll('"', '').split(one).includes(keys[0].name))
  if (!delimiter) throw new Error(`The header line has no column for the key ${keys[0].name}: ${shorten(first)}`)
  const [{ cells: names }, ...records] = csvRecords(text, delimiter)
  const odd = names.find((name, i) => name !== name.trim() || (name && names.indexOf(name) < i))
  if (odd) throw new Error(`The column "${odd}" appears twice, or has spaces around its name`)
  /** @param {string[]} cells */
  function read(cells) {
    if (cells.length !== names.length) {
      throw new Error(`the number of fields is ${cells.length}, but the header has ${names.length}`)
    }
    return Object.fromEntries(names.flatMap((name, i) => {
      if (!cells[i]) return []
      if (!name) throw new Error(`column ${i + 1} has no name`)
      if (types.get(name) === 'N' && delimiter === ';' && /\.\d{3}\s*$/.test(cells[i])) {
        throw new Error(`the period in ${cells[i]} could be a decimal point or a thousands separator`)
      }
      return [[name, fromText(types.get(name) ?? 'S', cells[i], [name])]]
    }))
  }
  return records.filter(({ cells }) => names.length === 1 || cells.join() !== names.join())
    .map(({ number, cells }) => [`Row ${number}`, () => read(cells)])
}

/** @param {Uint8Array} bytes */
function decode(bytes) {
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.slice(0, 2).join()] ?? 'utf-8'
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    throw new Error('The file is compressed, or its text is not UTF-8')
  }
}

/**
 * All items of a file, each with its place in it; throws for the first row that cannot be one.
 * @param {Uint8Array} bytes
 * @param {KeyAttribute[]} keys
 * @param {Map<string, string>} types Of the attributes that the table defines.
 */
export function readItems(bytes, keys, types) {
  const text = decode(bytes)
  if (!text.trim()) throw new Error('The file is empty')
  return (/^\s*[[{]/.test(text) ? jsonRows(text, keys[0]) : csvRows(text, keys, types)).map(([place, read]) => {
    try {
      const item = read()
      const lacking = keys.find(({ name, type }) => !own(item, name)?.[type])
      if (lacking) throw new Error(`the key attribute ${lacking.name} is missing or is not of type ${lacking.type}`)
      return { place, item }
    } catch (error) {
      throw new Error(`${place}: ${messageOf(error)}`)
    }
  })
}
