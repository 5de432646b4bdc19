// Highlighting of PartiQL, and completion of keywords and of the names of tables, indexes and attributes.
import { SQLDialect, autocompletion, placeholder } from './library-editor.js'
import { sampleAttributes } from './attributes.js'
import { describeTable, indexesOf, listTables } from './schema.js'

/** @import { Completion, CompletionSource } from '@codemirror/autocomplete' */

const KEYWORDS = 'SELECT FROM WHERE AND OR NOT BETWEEN IN IS MISSING ORDER BY ASC DESC INSERT INTO VALUE UPDATE SET '
  + 'REMOVE DELETE RETURNING ALL MODIFIED OLD NEW'
const FUNCTIONS = 'attribute_type begins_with contains list_append set_add set_delete size'
const DIALECT = SQLDialect.define({ keywords: KEYWORDS.toLowerCase(), builtin: FUNCTIONS })
const TOKEN = /--.*|\/\*[\s\S]*?(?:\*\/|$)|'(?:[^']|'')*'?|"(?:[^"]|"")*"?|[\p{L}\d_$]+|\S/gu
const BEFORE_TABLE = /^(from|into|update)$/i

/** @param {string} token */
const unquote = (token) => token.replace(/^"|"$/g, '').replaceAll('""', '"')
/** Names are always quoted, because they may be keywords. @type {(label: string, detail: string) => Completion} */
const nameOption = (label, detail) => ({ label, detail, apply: `"${label.replaceAll('"', '""')}"`, boost: 1 })

/** Reads the names of each table once. */
class Names {
  /** @type {Promise<string[]> | undefined} */ #tables
  /** @type {Map<string, Promise<{ indexes: string[], attributes: import('./attributes.js').KnownAttributes }>>} */
  #details = new Map()

  /**
   * @param {string[]} before The tokens before the name.
   * @param {string | undefined} table
   */
  async optionsAfter(before, table) {
    if (BEFORE_TABLE.test(before.at(-1) ?? '')) {
      this.#tables ??= listTables().catch(() => [])
      return (await this.#tables).map((name) => nameOption(name, 'table'))
    }
    const details = table ? await this.#read(table) : undefined
    if (before.at(-1) === '.' && BEFORE_TABLE.test(before.at(-3) ?? '')) {
      return details?.indexes.map((name) => nameOption(name, 'index')) ?? []
    }
    const parent = JSON.stringify(parentPath(before))
    const attributes = [...details?.attributes.values() ?? []]
      .filter(({ path }) => typeof path.at(-1) === 'string' && JSON.stringify(path.slice(0, -1)) === parent)
      .map(({ path, types }) => nameOption(String(path.at(-1)), [...types].join(', ')))
    const words = before.at(-1) === '.' ? [] : `${KEYWORDS} ${FUNCTIONS}`.split(' ')
    return [...attributes, ...words.map((label) => ({ label }))]
  }

  /** @param {string} name */
  #read(name) {
    const details = this.#details.get(name) ?? describeTable(name).then(async (table) =>
      ({ indexes: indexesOf(table).map((index) => index.IndexName), attributes: await sampleAttributes(table) }))
    this.#details.set(name, details)
    return details.catch(() => undefined) // running the statement reports a missing table
  }
}

/** The path that ends with the last token, if that is a dot. @type {(tokens: string[]) => AttributePath} */
function parentPath(tokens) {
  if (tokens.at(-1) !== '.') return []
  return tokens.at(-2) === ']' ? [...parentPath([...tokens.slice(0, -4), '.']), 0]
    : [...parentPath(tokens.slice(0, -2)), unquote(tokens.at(-2) ?? '')]
}

export function partiQlLanguage() {
  const names = new Names()
  /** @type {CompletionSource} */
  async function complete({ state, pos, explicit }) {
    const tokens = [...state.doc.toString().matchAll(TOKEN)]
      .map(({ 0: text, index }) => ({ text, from: index, to: index + text.length }))
    const current = tokens.find(({ from, to }) => from < pos && pos <= to)
    const word = current && /^["\p{L}_$]/u.test(current.text) ? current : { text: '', from: pos, to: pos }
    const before = tokens.filter(({ to }) => to <= word.from).map(({ text }) => text)
    const isExpected = before.at(-1) === '.' || BEFORE_TABLE.test(before.at(-1) ?? '')
    if (/^('|--|\/\*)/.test(current?.text ?? '') || !(word.text || explicit || isExpected)) return null
    const table = tokens.find((_, i) => BEFORE_TABLE.test(tokens[i - 1]?.text ?? ''))
    const typed = unquote(word.text).toLowerCase()
    const options = await names.optionsAfter(before, table && unquote(table.text))
    const matches = options.filter(({ label }) => label.toLowerCase().startsWith(typed))
    // After a complete word, Enter starts a new line.
    const isComplete = !explicit && matches.some(({ label }) => label.toLowerCase() === typed)
    return isComplete ? null : { from: word.from, to: word.to, options: matches, filter: false }
  }
  return [
    DIALECT.language, autocompletion({ override: [complete], icons: false, interactionDelay: 0 }),
    placeholder(`SELECT * FROM "orders" WHERE customer = 'C-1001'`),
  ]
}
