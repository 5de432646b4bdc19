// The preview of a rewind, and afterwards its report: what the window has changed, and what happens to each item.
import { html } from './library.js'
import { Diff } from './diff.js'
import { Button } from './forms.js'
import { Folded, Grid, wrapped } from './parts.js'
import { fromProto } from './proto-items.js'
import { itemName, keyNamesOf } from './schema.js'
import { lastWord } from './status.js'
import { count, countOf } from './text.js'

/** By the names in RewindOutcome. @type {Record<string, string>} */
const OUTCOMES = {
  PENDING: 'Will be put back as before the window',
  RESTORED: 'Back as before the window',
  CHANGED_LATER: 'Left alone: written again after the window',
  EXPIRED: 'Left alone: TTL would delete the earlier version',
  DELETED_BY_TTL: 'Left alone: expired since; to restore it, the window must include its deletion',
  DENIED: 'Left alone: you are denied writing it; another user can rewind it',
  INVALID: 'Left alone: the rewind found it too large, or an index key invalid',
  WHOLE_ITEM: 'Left alone: a rewind of attributes creates and deletes no item',
}
const UNDONE = ['PENDING', 'RESTORED']

/**
 * After the rewind, an item that the journal shows as unchanged was put again with the same content.
 * @type {(summary: RewindSummary, one: RewindClass) => string}
 */
function outcomeOf({ isComplete }, one) {
  const outcome = one.outcome.replace('REWIND_OUTCOME_', '')
  return outcome in OUTCOMES && !(outcome === 'PENDING' && isComplete) ? outcome : 'CHANGED_LATER'
}

/** @type {(summary: RewindSummary, counts: (one: RewindClass) => boolean) => number} */
const sum = (summary, counts) => summary.counts.filter(counts).reduce((total, one) => total + Number(one.items), 0)
/** @type {(summary: RewindSummary, ...outcomes: string[]) => number} */
export const itemsWith = (summary, ...outcomes) => sum(summary, (one) => outcomes.includes(outcomeOf(summary, one)))

/** @type {(summary: RewindSummary) => number} */
export const itemsLeftAlone = (summary) => sum(summary, (one) => !UNDONE.includes(outcomeOf(summary, one)))

/** @typedef {{ table: TableDescription, summary: RewindSummary, showHistory: (key: Item) => void }} ReportProps */

/** @param {ReportProps & { label: string, outcomes: string[] }} props */
function Entries({ table, summary, showHistory, label, outcomes }) {
  const rows = summary.entries.filter((entry) => outcomes.includes(outcomeOf(summary, entry))).map((entry) => {
    const key = fromProto(entry.key), name = itemName(keyNamesOf(table), key)
    return [
      html`<span class="value wrap">${name}</span>`, lastWord(entry.effect),
      wrapped(OUTCOMES[outcomeOf(summary, entry)]),
      html`<${Button} class="link" aria-label="History of ${name}" onClick=${() => showHistory(key)}>History<//>`,
    ]
  })
  const missing = itemsWith(summary, ...outcomes) - rows.length
  return html`<${Grid} label=${label} head=${['Key', 'In the window', 'Outcome', 'Action']} rows=${rows} />
    ${missing > 0 && html`<p>${`Not listed: ${countOf(missing, 'item')}. To list all, run `}
      <code>dyna table rewind</code> with these times and <code>--list</code>.</p>`}`
}

/** @param {ReportProps} props */
function Sample({ table, summary }) {
  const rows = summary.entries.flatMap(({ key, difference }) => {
    const [before, after] = [difference?.current, difference?.restored].map((item) => item && fromProto(item))
    return !difference ? [] : [[
      html`<span class="value wrap">${itemName(keyNamesOf(table), fromProto(key))}</span>`,
      html`${!before ? 'Created again' : !after && 'Deleted'}<${Diff} ...${{ before, after }} />`,
    ]]
  })
  return rows.length > 0 && html`<h3>Sample</h3>
    <${Grid} label="Sample" head=${['Key', 'What the rewind changes']} rows=${rows} />`
}

/** The `children` come before the lists of items, which can be long. @param {ReportProps & Children} props */
export function RewindReport({ children, ...props }) {
  const { summary } = props
  const unchanged = summary.unchangedAttributes.length > 0 && html`<p class="notice warn">
    ${`The window has changed no top-level attribute named ${summary.unchangedAttributes.join(' or ')} in these items.`}
  </p>`
  if (summary.counts.length === 0) return html`<p>No item is different at the two ends of this window.</p>${unchanged}`
  const [created, changed, deleted] = ['created', 'changed', 'deleted']
    .map((effect) => sum(summary, (one) => lastWord(one.effect) === effect))
  const totals = Object.entries(OUTCOMES).filter(([outcome]) => itemsWith(summary, outcome) > 0)
    .map(([outcome, meaning]) => [count(itemsWith(summary, outcome)), wrapped(meaning)])
  const skipped = Object.keys(OUTCOMES).filter((outcome) => !UNDONE.includes(outcome))
  const undone = summary.isComplete ? 'Restored items' : 'Items to restore'
  return html`
    <p>${`In this window, ${countOf(created, 'item')} ${created === 1 ? 'was' : 'were'} created, ${count(changed)} `
      + `changed and ${count(deleted)} deleted.`}</p>
    <${Grid} label="Outcomes" head=${['Items', 'Outcome']} rows=${totals} />
    ${unchanged}<${Sample} ...${props} />
    ${children}
    ${itemsWith(summary, ...UNDONE) > 0 && html`<${Folded} summary=${undone}
      content=${() => html`<${Entries} ...${props} label=${undone} outcomes=${UNDONE} />`} />`}
    ${itemsWith(summary, ...skipped) > 0 && html`<h3>Items that are left alone</h3>
      <p class="quiet">Transactions that wrote these items may be only partly undone. Check their histories, and repair
        them by hand where necessary.</p>
      <${Entries} ...${props} label="Items that are left alone" outcomes=${skipped} />`}`
}
