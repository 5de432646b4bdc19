// The tiles at the top of the overview: requests, versions and recovery points. Each links to its cause.
import { html } from './library.js'
import { cluster, isDenial, serverNow } from './api.js'
import { useAnswer } from './hooks.js'
import { nodeLabel, nodeLink } from './status.js'
import { countOf, duration, figure } from './text.js'

/** @import { NodeSummary } from './status.js' */
/** @typedef {{ value: string, tone?: Tone, link?: string, note: string }} Reading */

const POLL_MS = 10_000
const POINTS = 6 // a minute
const KINDS = [['Reads', 'Read'], ['Writes', 'Write'], ['PartiQL requests', 'PartiQL']]
const BY_ERRORS = '#/patterns?order=errors', BY_THROTTLING = '#/patterns?order=throttled'

/** @type {(node: NodeHistory, title: string) => number[]} */
const lastMinute = ({ series }, title) =>
  (series.find((one) => one.title === title)?.values ?? []).slice(-POINTS).filter((value) => typeof value === 'number')
/** @param {number[]} values */
const sum = (values) => values.reduce((total, value) => total + value, 0)
/** @param {number[]} values */
const mean = (values) => sum(values) / (values.length || 1)
/** Per second, on all nodes together. @type {(nodes: NodeHistory[], title: string) => number} */
const rateOf = (nodes, title) => sum(nodes.map((node) => mean(lastMinute(node, title))))

/** Percentiles cannot be added up, so this is the worst node and kind of request. @param {NodeHistory[]} nodes */
function latencyOf(nodes) {
  const [worst] = nodes.flatMap((node) => KINDS.map(([kind, name]) => ({
    kind, id: node.node, p99: lastMinute(node, `${name} latency, p99`),
    median: lastMinute(node, `${name} latency, median`),
  }))).filter(({ p99 }) => p99.length > 0).sort((a, b) => mean(b.p99) - mean(a.p99))
  return !worst ? { value: '–', note: 'no requests' } : {
    value: `${figure(mean(worst.p99))} ms`,
    link: nodeLink(worst.id),
    note: `${worst.kind} on node ${nodeLabel(worst.id)} are slowest; their median is ${figure(mean(worst.median))} ms`,
  }
}

/** @type {Record<string, (nodes: NodeHistory[]) => Reading>} */
const REQUESTS = {
  Requests(nodes) {
    const rates = KINDS.map(([kind]) => rateOf(nodes, kind)), silent = nodes.filter((node) => node.silence).length
    const note = `${figure(rates[0])} reads, ${figure(rates[1])} writes, ${figure(rates[2])} PartiQL`
      + (silent > 0 ? `, without ${countOf(silent, 'unreachable node')}` : '')
    return { value: `${figure(sum(rates))}/s`, link: '#/history', note }
  },
  'Latency, p99': latencyOf,
  Errors(nodes) {
    const failed = rateOf(nodes, 'Failed requests (5xx)')
    const denied = rateOf(nodes, 'Access denied')
    const note = `server errors (5xx), and ${figure(rateOf(nodes, 'Rejected requests (4xx)'))}/s rejected (4xx)`
      + (denied > 0 ? `; ${figure(denied)}/s lack a valid key or permission (see dyna auth report)` : '')
    return { value: `${figure(failed)}/s`, tone: failed > 0 ? 'bad' : undefined, link: BY_ERRORS, note }
  },
  Throttled(nodes) {
    const rate = rateOf(nodes, 'Throttled requests and items of batches')
    const note = 'requests or items of batches, by capacity limits or overload'
    return { value: `${figure(rate)}/s`, tone: rate > 0 ? 'warn' : undefined, link: BY_THROTTLING, note }
  },
}

/** @type {(nodes: NodeSummary[]) => Reading} */
function versionOf(nodes) {
  const alike = [...Map.groupBy(nodes.filter((node) => node.alive), (node) => node.version || 'unknown')]
    .sort(([, a], [, b]) => a.length - b.length)
  const [[version, [first]]] = alike, level = Math.min(...nodes.map((node) => node.level))
  const link = nodeLink(first.id)
  if (alike.length === 1) return { value: version.split('+')[0], link, note: `feature level ${level}` }
  const note = alike.map(([one, some]) =>
    `${one.replace(/(\+\w{8})\w+/, '$1')} on node ${some.map(({ id }) => nodeLabel(id)).join(', ')}`).join('; ')
  return { value: `${alike.length} versions`, tone: 'warn', link, note }
}

/** The table that the archive restores to the oldest time. Overdue tables come first, because a daily backup is usually
 * older than a journal that has stopped. @type {(archive: ArchiveStatus) => Reading} */
function recoveryOf({ tables, problem }) {
  const [oldest] = tables.map((table) =>
    ({ ...table, ms: Number(table.recoveryPeriodDays > 0 ? table.latestMs : table.schedule?.lastAtMs) }))
    .sort((a, b) => Number(b.isStale) - Number(a.isStale) || a.ms - b.ms)
  if (!oldest) return { value: 'None', tone: 'warn', link: '#/tables', note: 'no table is protected' }
  const { tableName, ms, recoveryPeriodDays, isStale } = oldest, stale = tables.filter((table) => table.isStale).length
  return {
    value: ms ? duration(serverNow() - ms) : isStale ? 'Unknown' : 'None yet', // only a group's leader knows it
    tone: isStale || problem ? 'bad' : ms ? undefined : 'warn',
    link: `#/tables/${tableName}/backups`,
    note: `${tableName}${recoveryPeriodDays > 0 ? '' : ' (start of its last backup)'}, the oldest of `
      + (isStale ? countOf(stale, 'overdue table') : countOf(tables.length, 'protected table'))
      + (problem ? '; the archive has a problem' : ''),
  }
}

/** @type {<T>(answer: Answer<T>, action: string, read: (value: T) => Reading) => Reading} */
const readingOf = ({ value, error }, action, read) =>
  error ? { value: '–', note: isDenial(error) ? `Requires dynacluster:${action}` : error.message }
    : value ? read(value) : { value: '…', note: '' }

/** @type {(title: string, reading: Reading) => View} */
const tile = (title, { value, tone, link, note }) => html`<section class="tile" aria-label=${title}>
  <h2>${title}</h2>
  ${link ? html`<a class=${tone} href=${link}>${value}</a>` : html`<strong>${value}</strong>`}
  <p class="quiet">${note}</p>
</section>`

/** @param {{ nodes: NodeSummary[], archive: Answer<ArchiveStatus> }} props */
export function Vitals({ nodes, archive }) {
  const metrics = useAnswer(() => cluster('MetricHistory'), [], POLL_MS)
  return html`<div class="tiles">
    ${Object.entries(REQUESTS).map(([title, read]) => tile(title, readingOf(metrics, 'MetricHistory', (history) =>
      history.nodes.some((node) => node.timesMs.length > 0) ? read(history.nodes)
        : { value: '…', note: 'no samples yet' })))}
    ${tile('Version', versionOf(nodes))}
    ${tile('Age of recovery point', readingOf(archive, 'ArchiveStatus', recoveryOf))}
  </div>`
}
