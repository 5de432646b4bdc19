// A value of a known type as the text of a form field.
import { parseJson, setToJson, valueToJson, withTypes } from './plain-json.js'
import { checked, errorAt } from './validation.js'
import { KEY_TYPES, TYPES, typeOf } from './values.js'

const SETS = ['SS', 'NS', 'BS']
/** @type {Record<string, string>} */
export const EXAMPLES = {
  BOOL: 'true', NULL: 'null', L: '["a", 1]', M: '{"name": "a"}', SS: '["a", "b"]', NS: '[1, 2]', BS: '["YQ=="]',
}

/** @param {Value} value */
export const toText = (value) =>
  value.S ?? value.N ?? value.B ?? (SETS.includes(typeOf(value)) ? setToJson(value, ' ') : valueToJson(value, '\n'))

/** @type {(type: string, text: string) => object} */
function parse(type, text) {
  if (type in KEY_TYPES) return { [type]: type === 'S' ? text : text.trim() }
  try {
    const json = type === 'NULL' ? null : parseJson(text)
    return withTypes(SETS.includes(type) ? { [`$${type}`]: json } : json)
  } catch (error) {
    if (error instanceof SyntaxError) return {}
    throw error
  }
}

/** Errors name the `path`. @type {(type: string, text: string, path: AttributePath) => Value} */
export function fromText(type, text, path) {
  const value = parse(type, text)
  if (typeOf(value) === type) return checked(value, path)
  throw errorAt(path, `the value is not a valid ${TYPES[type]}. Use a format such as ${EXAMPLES[type]}`)
}
