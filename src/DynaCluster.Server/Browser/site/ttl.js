// Time to live: the attribute of a table, and its values as dates.
import { dynamo } from './api.js'
import { useAnswer } from './hooks.js'
import { denialOf } from './permissions.js'

const SECONDS_MAX = 253_402_300_799 // the end of the year 9999
const FORMAT = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'long' })

/** Undefined if TTL is off, or if the user may not see the setting. @param {string} TableName */
export const useTtlAttribute = (TableName) => useAnswer(async () => {
  if (await denialOf(['dynamodb:DescribeTimeToLive', TableName])) return undefined
  const { TimeToLiveDescription: ttl } = await dynamo('DescribeTimeToLive', { TableName })
  return ttl.TimeToLiveStatus.startsWith('ENABL') ? ttl.AttributeName : undefined
}, [TableName]).value

/** @param {Value} value */
export function expiryText(value) {
  const seconds = Number(value.N || Number.NaN)
  return seconds >= 0 && seconds <= SECONDS_MAX ? FORMAT.format(seconds * 1000) : 'not a time in Unix seconds'
}
