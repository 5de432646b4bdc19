// The results of a Reader: progress, pages, columns, order and download. The URL holds the user's choices.
import { html, useLayoutEffect, useMemo, useRef, useState } from './library.js'
import { JSON_FORMATS, saveItems } from './download.js'
import { Dialog } from './dialog.js'
import { Button, Checkbox, Choice, optionsOf } from './forms.js'
import { COLUMNS_DEFAULT, ItemGrid } from './item-grid.js'
import { Folded, Problem } from './parts.js'
import { toJson } from './plain-json.js'
import { navigate } from './route.js'
import { sortItems } from './sort.js'
import { count, countOf, shorten } from './text.js'
import { namesOf } from './values.js'

/** @import { Editing } from './item-grid.js' */
/** @import { Reader } from './reader.js' */

const PAGE_SIZES = new Map(['25', '100', '300'].map((size) => [size, `${size} per page`]))
const COLUMN_CHOICES_MAX = 1000, CSV_COLUMNS_MAX = 1000
const UNASKED_ITEMS_MAX = 1000 // a link that needs more waits for Continue

/** @type {(items: Item[], query: Fields) => Item[]} */
const sorted = (items, { sort, descending }) => sort ? sortItems(items, sort, Boolean(descending)) : items

/** @type {(query: Fields) => string[] | undefined} */
function chosenColumns({ columns }) {
  try {
    return JSON.parse(columns).map(String)
  } catch {
    return undefined // the URL has no valid list
  }
}

/** @param {Reader} reader */
const progressOf = ({ items, scanned, units, isDone }) => [
  `${count(items.length)} found ${isDone ? 'in total' : 'so far'}`, scanned > 0 && `${count(scanned)} read`,
  `${countOf(units, 'read unit')} consumed`,
].filter(Boolean).join(', ')

/** @param {{ reader: Reader, name: string, keys: string[], query: Fields, close: () => void }} props */
function Download({ reader, name, keys, query, close }) {
  const readsAll = useRef(false)
  useLayoutEffect(() => () => readsAll.current && reader.stop(), [])
  /** @param {Fields} fields */
  async function download({ format, scope }) {
    if (scope === 'all') {
      readsAll.current = true
      await reader.read(Infinity)
      if (!reader.isDone) throw reader.error ?? new Error('The download was stopped.')
    }
    const columns = chosenColumns(query) ?? namesOf(reader.items, keys)
    if (format === 'CSV' && columns.length > CSV_COLUMNS_MAX) {
      throw new Error(`The items have ${count(columns.length)} different attributes. Choose columns, or use JSON.`)
    }
    saveItems(name, format, sorted(reader.items, query), columns)
  }
  return html`<${Dialog} title="Download results" verb="Save file" act=${download} canAbandon close=${close}>
    <div class="row">
      <${Choice} label="Format" name="format" options=${['CSV', ...Object.keys(JSON_FORMATS)]} />
      ${!reader.isDone && html`<${Choice} label="Results" name="scope"
        options=${{ all: 'All: read to the end first', found: 'Only those found so far' }} />`}
    </div>
    <p>${progressOf(reader)}.</p>
    <p class="quiet">CSV is for spreadsheets and has the chosen columns. JSON has whole items with their types.</p>
  <//>`
}

/** The table shortens long values. @param {{ items: Item[] }} props */
const WholeItems = ({ items }) => html`
  <${Folded} summary="As JSON" content=${() => items.map((item) => html`<pre>${toJson(item, '\n')}</pre>`)} />
  <${Folded} summary="As DynamoDB JSON" content=${() => html`<pre>${JSON.stringify(items, null, 2)}</pre>`} />`

/** @param {{ all: string[], shown: string[], query: Fields }} props */
function Columns({ all, shown, query }) {
  /** @param {string[]} names */
  const choose = (names) =>
    navigate({ ...query, columns: names.length > 0 ? JSON.stringify(names) : '' }, { replace: true })
  const content = () => html`<div class="row">
    ${all.slice(0, COLUMN_CHOICES_MAX).map((name) => html`<${Checkbox} key=${name} label=${shorten(name)}
      checked=${shown.includes(name)} disabled=${shown.length === 1 && shown[0] === name}
      onChange=${({ target }) => choose(all.filter((one) => one === name ? target.checked : shown.includes(one)))} />`)}
    <${Button} disabled=${!query.columns} onClick=${() => choose([])}>Reset columns<//>
  </div>`
  return html`<${Folded} summary="Columns (${shown.length} of ${all.length})" content=${content} />`
}

/**
 * `name` is that of the table, and `children` are further buttons.
 * @param {{ reader: Reader, name: string, keys: string[], query: Fields, ttl?: string, editing?: Editing }
 *   & Children} props
 */
export function Results({ reader, name, keys, query, ttl, editing, children }) {
  const [isDownloading, setDownloading] = useState(false)
  const { items, isDone, isReading } = reader
  const size = PAGE_SIZES.has(query.size) ? Number(query.size) : 25
  const pages = Math.max(Math.ceil(items.length / size), 1)
  const requested = Math.max(Number.parseInt(query.page, 10) || 1, 1)
  const page = isDone ? Math.min(requested, pages) : requested
  const among = query.sort && Number(query.among) || 0 // how many items had been found when the user sorted them
  const wanted = query.all ? Infinity : Math.max(page * size, among)
  useLayoutEffect(() => {
    // Further items would shift the rows of a sorted list between its pages.
    if (!query.sort || page === 1 || page > pages) reader.read(Math.min(wanted, items.length + UNASKED_ITEMS_MAX))
  }, [reader, requested, size])

  // Sorting after each response would block the page, so new items are sorted in when the reading ends.
  const ordered = useMemo(() => sorted(items, query),
    [reader, query.sort && isReading ? undefined : items, query.sort, query.descending])
  const shown = ordered.slice((page - 1) * size, page * size)
  const chosen = chosenColumns(query)
  const firstNames = keys.filter((key) => reader.names.has(key))
  const others = useMemo(() => [...reader.names].sort(), [reader, reader.names.size])
  const all = [...new Set([...firstNames, ...others, ...chosen ?? []])]
  const columns = chosen ?? (all.length <= COLUMNS_DEFAULT ? all : namesOf(shown, firstNames).slice(0, COLUMNS_DEFAULT))
  useLayoutEffect(() => { // only visible rows stay selected
    const kept = editing?.chosen.filter((item) => shown.includes(item)) ?? []
    if (editing && kept.length < editing.chosen.length) editing.choose(kept)
  })
  /** @param {string} sort */
  const toggle = (sort) => navigate(sort === query.sort && query.descending
    ? { ...query, page: '', sort: '', descending: '', all: '', among: '' }
    : { ...query, page: '', sort, descending: sort === query.sort ? '1' : '', among: `${items.length}` },
  { replace: true })
  function readAll() {
    navigate({ ...query, page: '', all: '1' }, { replace: true })
    reader.read(Infinity)
  }
  const isShort = !isDone && items.length < wanted
  const isRejected = reader.error instanceof Error && reader.error.name === 'ValidationException'
  const state = isReading ? (reader.isThrottled ? 'Throttled, retrying…' : 'Reading…')
    : `${isShort ? 'Stopped on page' : 'Page'} ${page}: ${countOf(shown.length, 'item')}`
  return html`
    <div class="row">
      ${children}
      <${Button} disabled=${items.length === 0} onClick=${() => setDownloading(true)}>Download<//>
      <select class="end" aria-label="Page size" value=${size}
        onInput=${({ target }) => navigate({ ...query, size: target.value, page: '' })}>
        ${optionsOf(PAGE_SIZES)}</select>
      <${Button} disabled=${page === 1} onClick=${() => navigate({ ...query, page: `${page - 1}` })}>Previous<//>
      <${Button} disabled=${page >= pages && (isDone || isShort || Boolean(query.sort))}
        onClick=${() => navigate({ ...query, page: `${page + 1}` })}>Next<//>
    </div>
    <div class="row progress">
      ${(isReading || isShort) && !isRejected && html`<${Button} onClick=${() => reader.read(isReading ? 0 : wanted)}>
        ${isReading ? 'Stop' : 'Continue'}
      <//>`}
      <strong role="status">${state}</strong><span class="quiet">${progressOf(reader)}</span>
    </div>
    <${Problem} error=${reader.error} />
    ${query.sort && !isDone && !isReading && html`<p class="notice warn">
      ${`Only the ${countOf(items.length, 'item')} found so far are sorted. `}
      ${!query.all && html`<${Button} class="link" onClick=${readAll}>Read and sort all<//>`}
    </p>`}
    ${shown.length > 0 && html`<${Columns} all=${all} shown=${columns} query=${query} />`}
    <${ItemGrid} label="Items" items=${shown} ...${{ columns, ttl, editing }} empty=${isDone && 'No items found.'}
      sorting=${{ name: query.sort, isDescending: Boolean(query.descending), toggle }} />
    ${shown.length > 0 && html`<${WholeItems} items=${shown} />`}
    ${isDownloading && html`<${Download} ...${{ reader, name, keys, query }} close=${() => setDownloading(false)} />`}`
}
