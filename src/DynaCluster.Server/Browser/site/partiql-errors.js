// Explains PartiQL errors. The server uses DynamoDB's messages, which rarely say what to change.
import { describeMistake } from './text.js'

/** Habits from SQL, as patterns for a statement without its string literals. @type {[RegExp, string][]} */
const HINTS = [
  [/\b(FROM|INTO|UPDATE)\s+\w+-/i, 'Put a table name with a hyphen in double quotes.'],
  [/\bLIMIT\s+\d/i, 'PartiQL has no LIMIT. Remove it: the results are read one page at a time.'],
  [/\b(COUNT|SUM|AVG|MIN|MAX)\s*\(/i, 'PartiQL has no aggregate functions. Select the items to see their number.'],
  [/[=<>:]\s*"/, 'Double quotes name an attribute. Put a string value in single quotes.'],
]

/** @param {string} text */
export const hintFor = (text) => HINTS.find(([pattern]) => pattern.test(text.replace(/'[^']*'/g, "''")))?.[1]

/** @type {(text: string, plan: StatementPlan) => Error} */
export function errorOf(text, { Mistake = '', MistakeAt: at }) {
  const cause = Mistake.replace(/: $/, ': a quote or comment is not closed, or a character is invalid')
    .replace(/^Requested resource not found$/, 'The table does not exist. Check its name, which is case-sensitive.')
  const message = hintFor(text) ? `${cause.replace(/\.$/, '')}. ${hintFor(text)}` : cause
  return new Error(at === undefined ? message : describeMistake(text, { message, at }))
}
