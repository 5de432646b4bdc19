// Checks values before they are sent, because DynamoDB's error messages do not name the attribute.
import { pathText } from './paths.js'
import { shorten } from './text.js'
import { KEY_TYPES, TYPES, isObject, own, typeOf } from './values.js'

const NUMBER = /^[+-]?(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i
const DIGITS_MAX = 38, EXPONENT_MIN = -130, EXPONENT_MAX = 125, DEPTH_MAX = 32

/** @type {(path: AttributePath, problem: string) => Error} */
export const errorAt = (path, problem) => new Error(`${shorten(pathText(path)) || 'The item'}: ${problem}`)

/** Gives equal results for all spellings of a number. @param {string} text */
function parseNumber(text) {
  const [, whole, fraction = '', power = 0] = NUMBER.exec(text) ?? []
  if (whole === undefined) return undefined
  const all = whole + fraction, digits = all.match(/[1-9](\d*[1-9])?/)?.[0] ?? ''
  const exponent = digits ? whole.length - 1 - all.search(/[1-9]/) + Number(power) : 0
  return { digits, exponent, isNegative: digits !== '' && text.startsWith('-') }
}

/** @type {(type: string, text: unknown) => string | undefined} */
export function scalarProblem(type, text) {
  if (typeof text !== 'string') return `a value of type ${type} must be in double quotes`
  if (type === 'B' && (text.length % 4 > 0 || !/^[a-z\d+/]*={0,2}$/i.test(text))) {
    return `"${shorten(text)}" is not Base64. Use a format such as YQ==`
  }
  if (type !== 'N') return undefined
  const number = parseNumber(text)
  return !number ? `"${shorten(text)}" is not a number. Use a format such as -12.5 or 1e9`
    : number.digits.length > DIGITS_MAX ? `a number can have at most ${DIGITS_MAX} significant digits`
    : number.exponent < EXPONENT_MIN || number.exponent > EXPONENT_MAX
      ? `the magnitude of a number must be at least 1e${EXPONENT_MIN} and below 1e${EXPONENT_MAX + 1}` : undefined
}

/** @type {(type: string, content: unknown) => string | undefined} */
function problemOf(type, content) {
  if (type in KEY_TYPES) return scalarProblem(type, content)
  if (type === 'BOOL') return typeof content === 'boolean' ? undefined : 'a Boolean must be true or false'
  if (type === 'NULL') return content === true ? undefined : 'the content of NULL must be true'
  if (type === 'M') return isObject(content) ? undefined : 'a Map must be a JSON object, in { }'
  if (!Array.isArray(content)) return `a ${TYPES[type]} must be a JSON array, in [ ]`
  if (type === 'L') return undefined
  if (content.length === 0) return 'a set cannot be empty. Add a member, or remove the attribute'
  const distinct = () => new Set(type === 'NS' ? content.map((one) => JSON.stringify(parseNumber(one))) : content)
  return content.map((member) => scalarProblem(type[0], member)).find(Boolean)
    ?? (distinct().size < content.length ? 'a set cannot contain the same member twice' : undefined)
}

/** Throws unless `json` is a valid value in DynamoDB JSON. @type {(json: unknown, path: AttributePath) => Value} */
export function checked(json, path) {
  if (!isObject(json) || Object.keys(json).length !== 1 || !own(TYPES, typeOf(json))) {
    throw errorAt(path, 'in DynamoDB JSON, each value must name its type, as in {"S": "a"} or {"N": "1"}')
  }
  const problem = path.length > DEPTH_MAX + 1 ? `values can be nested at most ${DEPTH_MAX} levels deep`
    : problemOf(typeOf(json), json[typeOf(json)])
  if (problem) throw errorAt(path, problem)
  const value = /** @type {Value} */ (json)
  for (const [step, member] of value.L?.entries() ?? Object.entries(value.M ?? {})) checked(member, [...path, step])
  return value
}

/** @param {unknown} json */
export const checkedItem = (json) => checked({ M: json }, []).M ?? {}

/** Checks the keys of the table and of its indexes. @type {(table: TableDescription, item: Item) => void} */
export function checkKeys(table, item) {
  for (const { AttributeName: name, AttributeType: type } of table.AttributeDefinitions) {
    const isRequired = table.KeySchema.some((key) => key.AttributeName === name)
    if ((isRequired || own(item, name)) && !own(item, name)?.[type]) {
      throw errorAt([name], `this key of ${isRequired ? 'the table' : 'an index'} must be a non-empty ${TYPES[type]}`)
    }
  }
}
