// The access patterns of one table or of all tables, after the findings that follow from them.
import { html, useState } from './library.js'
import { cluster, isDenial } from './api.js'
import { DialogButton } from './dialog.js'
import { Finding } from './findings.js'
import { Button, Choice, bindTo } from './forms.js'
import { useAnswer } from './hooks.js'
import { Grid, PendingOrDenied } from './parts.js'
import { Clauses, Styles, isRead, milliseconds, targetName, traitsOf, unitsOf } from './request-shape.js'
import { navigate } from './route.js'
import { count, countOf, dateTime } from './text.js'

const POLL_MS = 5000
const OPEN_FINDINGS_MAX = 2 // more would push the patterns off the screen
const PATTERNS_FIRST = 50, PATTERNS_MAX = 1000
const COLUMNS = [
  'Pattern', 'Requests', 'Latency (ms)\np50 / p99', 'Total\ntime (ms)', 'Units', 'Items read\n/ returned', 'Errors',
]
/** The names in PatternOrder. */
const ORDERS = new Map([
  ['units', 'Capacity units'], ['requests', 'Requests'], ['time', 'Total time'], ['errors', 'Errors'],
  ['throttled', 'Throttled requests'], ['discarded', 'Items read but not returned'],
])

/** The reasons for which the report is incomplete. @param {AccessPatterns} report */
function gapsOf({ unreachableNodes, uncountingNodes, lateNodes, hasHiddenTables, droppedRequests }) {
  const skipped = 'Their requests are missing, and unused indexes and hot keys are not checked.'
  return [
    unreachableNodes.length > 0
      && html`${`These nodes are unreachable: ${unreachableNodes.join(', ')}. ${skipped} See the `}
        <a href="#/overview">Overview</a>.`,
    uncountingNodes.length > 0 && `These nodes do not count requests: ${uncountingNodes.join(', ')}. ${skipped} `
      + 'Remove --patterns off.',
    lateNodes.length > 0 && 'These nodes are missing the requests from before a restart or a partial reset: '
      + `${lateNodes.join(', ')}. Reset the counts to start again on all nodes.`,
    hasHiddenTables && 'Your policies hide some tables or indexes.',
    Number(droppedRequests) > 0 && 'To bound their memory, the nodes have dropped '
      + `${countOf(droppedRequests, 'request')} of rare patterns. Check whether your attribute names contain data.`,
  ].filter(Boolean)
}

/** @param {{ report: AccessPatterns }} props */
function Findings({ report: { findings, totalFindings } }) {
  /** @param {PatternFinding} finding */
  const keyOf = ({ kind, table, index, shape }) => JSON.stringify([kind, table, index, shape])
  return html`<section aria-label="Findings">
    <h2>Findings <span class="quiet">${count(totalFindings)}</span></h2>
    ${findings.length === 0 && html`<p class="quiet">The counted requests show no repeated Scan, wasteful filter, unused
      ${' '}index, hot key or small update of large items.</p>`}
    <div class="findings">${findings.map((one) =>
      html`<${Finding} key=${keyOf(one)} finding=${one} isOpen=${findings.length <= OPEN_FINDINGS_MAX} />`)}</div>
    ${totalFindings > findings.length && html`<p class="quiet">Only the costliest of each kind are shown.</p>`}
    ${findings.length > 0 && html`<p class="quiet">After a change, reset the counts, so that earlier requests no longer
      ${' '}cause findings.</p>`}
  </section>`
}

/** @param {AccessPattern} pattern */
function rowOf(pattern) {
  const { shape, itemsRead, itemsReturned } = pattern
  const errors = Object.entries(pattern.errors).sort(([, a], [, b]) => Number(b) - Number(a))
  const failed = errors.reduce((total, [, number]) => total + Number(number), 0)
  const isWasteful = Number(itemsRead) > 2 * Number(itemsReturned) && shape.condition
  return [
    html`<div class="shape wrap">
      <strong>${shape.operation}</strong> ${targetName(shape)}${pattern.isTableDeleted && ' (deleted)'}
      ${' '}<span class="quiet">${traitsOf(shape)}</span><${Clauses} shape=${shape} />
      ${errors.map(([type, number]) =>
        html`<div class="bad">${`${count(number)} ${type.replace(/Exception$/, '')}`}</div>`)}
    </div>`,
    count(pattern.requests),
    `${milliseconds(pattern.medianMicroseconds)} / ${milliseconds(pattern.p99Microseconds)}`,
    milliseconds(pattern.totalMicroseconds),
    unitsOf(pattern),
    !isRead(shape) ? '–'
      : html`<span class=${isWasteful ? 'warn' : ''}>${`${count(itemsRead)} / ${count(itemsReturned)}`}</span>`,
    html`<span class=${failed > 0 ? 'bad' : ''}>${count(failed)}</span>`,
  ]
}

/** @param {{ reload: () => void, report: (unreachableNodes: Int64[]) => void }} props */
function Reset({ reload, report }) {
  async function reset() {
    report((await cluster('ResetPatterns')).unreachableNodes)
    reload()
  }
  return html`<${DialogButton} look="end" title="Reset counts" verb="Reset" needs=${['dynacluster:ResetPatterns']}
    act=${reset}>
    <p>This discards the patterns and findings of all tables, on every node and for every user.</p>
  <//>`
}

/** `table` is empty for all tables. @param {{ table: string, query: Fields }} props */
function Report({ table, query }) {
  const order = ORDERS.has(query.order) ? query.order : 'units'
  const [limit, setLimit] = useState(PATTERNS_FIRST)
  const [notReset, setNotReset] = useState(/** @type {Int64[]} */ ([]))
  const answer = useAnswer(
    () => cluster('AccessPatterns', { table, order: `PATTERN_ORDER_${order.toUpperCase()}`, limit }),
    [order, limit], POLL_MS)
  const report = answer.value
  const state = html`<${Styles} />
    <${PendingOrDenied} answer=${answer} what="the access patterns of ${table || 'all tables'}"
      action="the permission dynacluster:AccessPatterns on ${table ? 'the table' : 'table/*'}" />
    ${!table && isDenial(answer.error) && html`<p>The Patterns tab of a table needs it only for that table.</p>`}`
  if (!report) return state
  const { patterns, totalPatterns, totalRequests } = report, since = `since ${dateTime(report.sinceMs)}`
  const gaps = gapsOf(report)
  const advice = gaps.length > 0 ? '' : ' Run your application against this server, and check its table names.'
  return html`${state}
    <div class="row">
      <span>${totalPatterns === 0
        ? `No requests for items were counted ${since}.${advice}`
        : `${countOf(totalRequests, 'request')} in ${countOf(totalPatterns, 'pattern')} ${since}.`}</span>
      <${Reset} reload=${answer.reload} report=${setNotReset} />
    </div>
    ${notReset.length > 0 && html`<p class="notice warn" role="alert">
      ${`These nodes were unreachable, and may have kept their counts: ${notReset.join(', ')}. `}
      Reset the counts again when they are back.
    </p>`}
    ${gaps.map((gap) => html`<p class="notice warn">${gap}</p>`)}
    ${totalPatterns + report.totalFindings > 0 && html`<${Findings} report=${report} />`}
    ${totalPatterns > 0 && html`<section aria-label="Patterns"><h2>Patterns</h2>
      <div class="row">
        <${Choice} label="Sort by" options=${ORDERS} ...${bindTo({ order }, navigate)('order')} />
        <span class="quiet">The requests of a pattern differ only in their values, shown as <code>?</code>.</span>
      </div>
      <${Grid} label="Patterns and their costs" head=${COLUMNS} rows=${patterns.map(rowOf)} />
      ${totalPatterns > patterns.length && html`<p>
        ${`Not listed: ${countOf(totalPatterns - patterns.length, 'pattern')}. `}
        ${limit < PATTERNS_MAX && html`<${Button} onClick=${() => setLimit(Math.min(4 * limit, PATTERNS_MAX))}>
          Show more
        <//>`}</p>`}
    </section>`}`
}

/** @param {TabProps} props */
export const Patterns = ({ table, query }) => html`<${Report} table=${table.TableName} query=${query} />`

/** @param {PageProps} props */
export const PatternsPage = ({ query }) => html`<${Report} table="" query=${query} />`
