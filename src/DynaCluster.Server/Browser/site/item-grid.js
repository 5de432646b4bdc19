// Items as a table, with a column for each attribute.
import { html } from './library.js'
import { Grid } from './parts.js'
import { itemName } from './schema.js'
import { shorten } from './text.js'
import { expiryText } from './ttl.js'
import { own, preview, typeOf } from './values.js'

/** The number of columns that are shown unless the user chooses others. */
export const COLUMNS_DEFAULT = 30

/**
 * @typedef {{ name?: string, isDescending: boolean, toggle: (name: string) => void }} Sorting
 * @typedef {{ keys: string[], chosen: Item[], choose: (items: Item[]) => void, open?: (item: Item) => void }} Editing
 */

/** @type {(value: Value | undefined, isTtl: boolean) => View} */
const cellOf = (value, isTtl) => value && html`<bdi class="value ${typeOf(value)}">${preview(value)}</bdi>
  ${isTtl && html`<span class="quiet"> ${expiryText(value)}</span>`}`

/**
 * `lead` is a first column that is not an attribute.
 * @param {{ label: string, items: Item[], columns: string[], empty?: string, ttl?: string, sorting?: Sorting,
 *   editing?: Editing, lead?: { title: string, cells: string[] } }} props
 */
export function ItemGrid({ label, items, columns, empty, ttl, sorting, editing, lead }) {
  const orders = columns.map((name) =>
    name !== sorting?.name ? undefined : sorting.isDescending ? 'descending' : 'ascending')
  const head = columns.map((name) => {
    const title = shorten(name) + (name === ttl ? ' (TTL)' : '')
    return !sorting ? title : html`<button type="button" class="link" aria-label="Sort by ${title}"
      onClick=${() => sorting.toggle(name)}>${title}</button>`
  })
  const rows = items.map((item) => columns.map((name) => cellOf(own(item, name), name === ttl)))
  if (lead) {
    head.unshift(lead.title)
    for (const [i, row] of rows.entries()) row.unshift(lead.cells[i])
  }
  if (!editing) return html`<${Grid} ...${{ label, head, rows, empty, orders }} />`

  const { keys, chosen, choose, open } = editing
  /** @type {(name: string, some: Item[]) => View} */
  const box = (name, some) => html`<input type="checkbox" aria-label="Select ${name}"
    checked=${some.every((item) => chosen.includes(item))}
    onChange=${({ target }) =>
      choose(items.filter((one) => some.includes(one) ? target.checked : chosen.includes(one)))} />`
  return html`<${Grid} ...${{ label, empty }} orders=${[undefined, ...orders]}
    head=${[html`<label>${box('all', items)} all</label>`, ...head]}
    rows=${items.map((item, i) => [
      box(itemName(keys, item), [item]),
      !open ? rows[i][0] : html`<button type="button" class="link" aria-label="Edit ${itemName(keys, item)}"
        onClick=${() => open(item)}>${rows[i][0] ?? 'Edit'}</button>`,
      ...rows[i].slice(1),
    ])} />`
}
