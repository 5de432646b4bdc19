// The attribute paths of a table and their types, learned from a sample of its items.
import { dynamo } from './api.js'
import { pathText } from './paths.js'
import { denialOf } from './permissions.js'
import { typeOf } from './values.js'

const SAMPLE_ITEMS = 100, PATHS_MAX = 1000

/** By the text of the path. @typedef {Map<string, { path: AttributePath, types: Set<string> }>} KnownAttributes */

/** If the items cannot be read, only the keys are known. @param {TableDescription} table */
export async function sampleAttributes({ TableName, AttributeDefinitions }) {
  const items = await denialOf(['dynamodb:Scan', TableName]) ? []
    : await dynamo('Scan', { TableName, Limit: SAMPLE_ITEMS }).then((page) => page.Items, () => [])
  /** @type {KnownAttributes} */
  const known = new Map()
  /** @type {(value: Value, path: AttributePath) => void} */
  function add(value, path) {
    const text = pathText(path)
    if (!known.has(text) && known.size < PATHS_MAX) known.set(text, { path, types: new Set() })
    known.get(text)?.types.add(typeOf(value))
    for (const member of value.L ?? []) add(member, [...path, 0]) // the first index stands for all
    for (const [name, member] of Object.entries(value.M ?? {})) add(member, [...path, name])
  }
  for (const { AttributeName, AttributeType } of AttributeDefinitions) add({ [AttributeType]: '' }, [AttributeName])
  for (const [name, value] of items.flatMap(Object.entries)) add(value, [name])
  return known
}
