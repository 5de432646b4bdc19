// Converts the fields of the table and index forms to requests.
import { dynamo } from './api.js'
import { waitUntilActive } from './schema.js'
import { messageOf } from './text.js'

export const STREAM_VIEWS = ['NEW_AND_OLD_IMAGES', 'NEW_IMAGE', 'OLD_IMAGE', 'KEYS_ONLY']
export const UNITS_DEFAULT = '5', RECOVERY_DAYS_MAX = '35'

/** @param {Fields} fields */
const keysIn = ({ partition, partitionType = 'S', sort, sortType = 'S' }) => [
  { name: partition, type: partitionType, KeyType: 'HASH' }, { name: sort, type: sortType, KeyType: 'RANGE' },
].filter((key) => key.name)

/** @type {(fields: Fields, isProvisioned: boolean) => object} */
const schemaOf = ({ reads = UNITS_DEFAULT, writes = UNITS_DEFAULT, ...fields }, isProvisioned) => ({
  KeySchema: keysIn(fields).map(({ name, KeyType }) => ({ AttributeName: name, KeyType })),
  ...isProvisioned
    && { ProvisionedThroughput: { ReadCapacityUnits: Number(reads), WriteCapacityUnits: Number(writes) } },
})

/** @param {Fields[]} tableAndIndexes */
export function definitionsOf(tableAndIndexes) {
  const types = new Map()
  for (const { name, type } of tableAndIndexes.flatMap(keysIn)) {
    if ((types.get(name) ?? type) !== type) throw new Error(`${name} has two types. Give it the same type in each key.`)
    types.set(name, type)
  }
  return [...types].map(([AttributeName, AttributeType]) => ({ AttributeName, AttributeType }))
}

/** @type {(fields: Fields, isProvisioned: boolean) => object} */
export const indexOf = ({ name, projection = 'ALL', included = '', ...fields }, isProvisioned) => ({
  IndexName: name,
  Projection: {
    ProjectionType: projection,
    ...projection === 'INCLUDE' && { NonKeyAttributes: included.split(',').map((one) => one.trim()).filter(Boolean) },
  },
  ...schemaOf(fields, isProvisioned),
})

/** CreateTable has no members for these two settings. @param {Fields} table */
async function applyLaterSettings({ name: TableName, ttl, recovery, days = RECOVERY_DAYS_MAX }) {
  const steps = [
    ttl && { what: 'TTL', tab: 'Settings', apply: () => dynamo('UpdateTimeToLive', {
      TableName, TimeToLiveSpecification: { Enabled: true, AttributeName: ttl },
    }) },
    recovery && { what: 'Point-in-time recovery', tab: 'Backups', apply: () => dynamo('UpdateContinuousBackups', {
      TableName,
      PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true, RecoveryPeriodInDays: Number(days) },
    }) },
  ].flatMap((step) => step || [])
  const failures = []
  for (const { what, tab, apply } of steps) {
    try {
      await waitUntilActive(TableName)
      await apply()
    } catch (error) {
      failures.push(`${what} could not be turned on: ${messageOf(error)}\nTurn it on in the table's ${tab} tab.`)
    }
  }
  if (failures.length > 0) throw new Error([`The table ${TableName} was created.`, ...failures].join('\n'))
}

/** @type {(table: Fields, indexes: Fields[]) => Promise<void>} */
export async function createTable(table, indexes) {
  const isProvisioned = table.billing === 'PROVISIONED'
  const global = indexes.filter((one) => one.kind === 'GSI').map((one) => indexOf(one, isProvisioned))
  const local = indexes.filter((one) => one.kind === 'LSI')
    .map((one) => indexOf({ ...one, partition: table.partition }, false))
  if (local.length > 0 && !table.sort) throw new Error('A table with an LSI needs a sort key. Enter one, or use a GSI.')
  await dynamo('CreateTable', {
    TableName: table.name,
    AttributeDefinitions: definitionsOf([table, ...indexes]),
    BillingMode: table.billing ?? 'PAY_PER_REQUEST',
    ...schemaOf(table, isProvisioned),
    ...global.length > 0 && { GlobalSecondaryIndexes: global },
    ...local.length > 0 && { LocalSecondaryIndexes: local },
    ...table.stream && { StreamSpecification: { StreamEnabled: true, StreamViewType: table.stream } },
  })
  await applyLaterSettings(table)
}
