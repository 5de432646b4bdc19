// Sorts items by an attribute: first by its type, then by its value.
import { own, show, typeOf } from './values.js'

/** @type {(one: string, other: string) => number} */
const compareText = (one, other) => one < other ? -1 : one > other ? 1 : 0

/** A number must be in the server's form. A missing value has no type. @param {Value} [value] */
function sortKeyOf(value) {
  if (value?.N) return { type: 'N', number: Number(value.N), text: value.N }
  const text = !value ? '' : value.S ?? (value.B ? atob(value.B) : show(value))
  return { type: value ? typeOf(value) : '', number: 0, text }
}

/** @type {(a: ReturnType<typeof sortKeyOf>, b: ReturnType<typeof sortKeyOf>) => number} */
function compareKeys(a, b) {
  if (a.type !== 'N' || b.type !== 'N') return compareText(a.type, b.type) || compareText(a.text, b.text)
  // If both numbers round to the same double, their digits decide.
  return a.number - b.number
    || Math.sign(a.number) * (`${a.text}.`.indexOf('.') - `${b.text}.`.indexOf('.') || compareText(a.text, b.text))
}

/** Items without the attribute come last. @type {(items: Item[], name: string, isDescending: boolean) => Item[]} */
export const sortItems = (items, name, isDescending) => items.map((item) => ({ item, key: sortKeyOf(own(item, name)) }))
  .sort(({ key: a }, { key: b }) => Number(!a.type) - Number(!b.type) || compareKeys(a, b) * (isDescending ? -1 : 1))
  .map(({ item }) => item)
