// Paths of nested attributes, such as address.city or lines[0].sku. A name with special characters is quoted.
const STEP = /\.\s*("(?:[^"\\]|\\["\\/bfnrt]|\\u[\da-f]{4})+")|\.([^."[\]]+)|\[(\d+)\]/giy

/** @param {AttributePath} path */
export const pathText = (path) => path.map((step, i) => typeof step === 'number' ? `[${step}]`
  : (i > 0 ? '.' : '') + (/^$|^\s|\s$|[."[\]\r\n]/.test(step) ? JSON.stringify(step) : step)).join('')

/** @type {(text: string) => AttributePath} */
export function parsePath(text) {
  const dotted = `.${text.trim()}`
  const steps = [...dotted.matchAll(STEP)]
  if (steps.map(([step]) => step).join('') !== dotted) {
    throw new Error(`${text} is not a valid path. Use a format such as address.city, lines[0] or "name.with.dots".`)
  }
  return steps.map(([, quoted, name, index]) => quoted ? JSON.parse(quoted) : name?.trim() ?? Number(index))
}
