// The findings of dyna doctor, each with links to its nodes or tables.
import { html } from './library.js'
import { cluster } from './api.js'
import { Button } from './forms.js'
import { useAnswer } from './hooks.js'
import { Folded, PendingOrDenied, withCommands } from './parts.js'
import { denialOf } from './permissions.js'
import { nodeLabel, nodeLink } from './status.js'
import { clock, countOf } from './text.js'

const LINKS_MAX = 5, PROBLEMS_SHOWN = 3
/** The tab of a table on which its finding is resolved. @type {Record<string, string>} */
const TABS = { backups: 'backups', 'unprotected-table': 'backups' }
/** The page for a finding that names no node or table. @type {Record<string, string[]>} */
const PAGES = {
  'application-users': ['#/access', 'Access'], backups: ['#/tables', 'Tables'],
  'default-protection': ['#/tables', 'Tables'], 'open-trust': ['#/access', 'Access'],
  'unchecked-regions': ['#/tables', 'Tables'],
}
/** The findings that concern all nodes, and name none. */
const OF_ALL_NODES = ['encryption', 'versions', 'zones']

/** @param {ClusterFinding} finding */
function linksOf({ Check, Nodes = [], Tables = [] }) {
  const hidden = Math.max(0, Nodes.length - LINKS_MAX) + Math.max(0, Tables.length - LINKS_MAX)
  const links = [
    ...Nodes.slice(0, LINKS_MAX).map((id) => [nodeLink(id), `node ${nodeLabel(id)}`]),
    ...Tables.slice(0, LINKS_MAX).map((name) => [`#/tables/${name}/${TABS[Check] ?? 'settings'}`, name]),
    ...PAGES[Check] && Tables.length === 0 ? [PAGES[Check]] : [],
  ]
  return html`${links.map(([href, text], i) => html`${i > 0 ? ', ' : ' '}<a href=${href}>${text}</a>`)}
    ${hidden > 0 && ` and ${hidden} more`}`
}

/** @param {ClusterFinding[]} findings */
const listOf = (findings) => html`<ul>${findings.map((finding) => html`<li>
  <strong class=${finding.IsAdvice ? 'quiet' : 'warn'}>${finding.Check}</strong>${' '}
  ${withCommands(finding.Problem)}${linksOf(finding)}
  <div class="quiet">${withCommands(finding.Remedy)}</div>
</li>`)}</ul>`

async function examine() {
  const denial = await denialOf(['dynacluster:InspectNodes', '*'])
  if (denial) throw Object.assign(new Error(denial.reason), { name: 'AccessDeniedException' })
  return { findings: (await cluster('ExamineCluster')).Findings ?? [], at: Date.now() }
}

/** The audit log records each examination, so it is repeated only when the cluster's state changes.
 * @param {{ status: ClusterStatus, nodes: import('./status.js').NodeSummary[], archive?: ArchiveStatus }} props */
export function Doctor({ status, nodes, archive }) {
  const tables = archive?.tables ?? [], stale = tables.filter((table) => table.isStale)
  const endangered = [...new Set([...stale, ...tables])].map((table) => table.tableName)
  const answer = useAnswer(examine, [
    status.complete, status.writable, nodes.map((one) => one.tone + one.version).join(),
    Boolean(archive?.problem), stale.length > 0,
  ])
  const at = answer.value?.at, troubled = nodes.filter((node) => node.tone !== 'good').map((node) => node.id)
  const findings = (answer.value?.findings ?? [])
    .map((one) => one.Check === 'replicas' ? { ...one, Nodes: troubled } : one)
    .map((one) => one.Check === 'backups' ? { ...one, Tables: endangered } : one)
    .map((one) => OF_ALL_NODES.includes(one.Check) ? { ...one, Nodes: nodes.map((node) => node.id) } : one)
  const problems = findings.filter((one) => !one.IsAdvice), advice = findings.filter((one) => one.IsAdvice)
  const rest = [...problems.slice(PROBLEMS_SHOWN), ...advice]
  const more = [
    problems.length > PROBLEMS_SHOWN && countOf(problems.length - PROBLEMS_SHOWN, 'more problem'),
    advice.length > 0 && countOf(advice.length, 'recommendation'),
  ].filter(Boolean).join(' and ')
  return html`<section class="doctor" aria-label="Doctor">
    <div class="row">
      <h2>Doctor</h2>
      ${at && html`<span class=${problems.length > 0 ? 'warn' : 'good'}>
        ${`${countOf(problems.length, 'problem')} for production, as of ${clock(at)}`}
      </span>`}
      <${Button} class="end" onClick=${answer.reload}>Check again<//>
    </div>
    <${PendingOrDenied} answer=${answer} what="the doctor's findings" action="the permissions of dyna doctor" />
    ${problems.length > 0 && listOf(problems.slice(0, PROBLEMS_SHOWN))}
    ${more && html`<${Folded} summary=${more} content=${() => listOf(rest)} />`}
  </section>`
}
