// The current state of the cluster, as a picture and as tables.
import { html } from './library.js'
import { cluster } from './api.js'
import { Doctor } from './doctor.js'
import { useAnswer } from './hooks.js'
import { ClusterMap } from './map.js'
import { Folded, Grid, Pending } from './parts.js'
import { Ring } from './ring.js'
import { groupName, nodeLabel, nodesOf, readStatus, useArchiveStatus } from './status.js'
import { Tasks } from './tasks.js'
import { clock, count } from './text.js'
import { Vitals } from './vitals.js'

const BEHIND_MS = 10_000

/** @param {number} ms */
const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`

/** @param {RegionReport} region */
function regionOf({ definition, reachable, problem, links }) {
  const lagMs = links.reduce((most, link) => Math.max(most, Number(link.lagMs)), 0)
  const isDetached = links.some((link) => link.state?.detached)
  const lag = links.length === 0 ? (definition.stretchZones?.length ? 'stretch cluster' : 'nothing to send')
    : isDetached ? 'a table must be resynchronized' : `lag ${seconds(lagMs)}`
  return {
    name: definition.name,
    problem,
    pending: links.reduce((sum, link) => sum + Number(link.state?.pendingRecords ?? 0), 0),
    state: reachable ? lag : `unreachable, ${lag}`,
    tone: !reachable ? 'bad' : isDetached || lagMs > BEHIND_MS ? 'warn' : 'good',
  }
}

/** @param {StrongTableReport} report */
function strongRowOf({ table, state, stretch, mirrors }) {
  const reached = stretch?.reachedZones.length ?? 0
  const tone = !stretch?.hasQuorum ? 'bad' : reached < 3 ? 'warn' : 'good'
  return [
    table, state, html`<span class=${tone}>${stretch?.hasQuorum ? 'yes' : 'no'}, ${reached} of 3 regions</span>`,
    stretch?.hasQuorum && stretch.leaderZone,
    mirrors.map((one) => `${one.region}: ${one.state === 'following' ? seconds(Number(one.lagMs)) : one.state}`).join(', '),
  ]
}

async function survey() {
  const status = await readStatus()
  const nodes = nodesOf(status)
  const seesRegions = nodes.some((node) => node.id === status.answeredBy && node.replicator)
  const { regions, strongTables = [] } = seesRegions ? await cluster('RegionStatus') : { regions: [] }
  return { status, nodes, regions: regions.map(regionOf), strongTables, seesRegions, at: Date.now() }
}

export function Overview() {
  const answer = useAnswer(survey, [], 2000)
  const archive = useArchiveStatus()
  if (!answer.value) return html`<${Pending} answer=${answer} />`
  const { status, nodes, regions, strongTables, seesRegions, at } = answer.value
  const groups = () => html`<${Grid} label="Groups"
    head=${['Group', ...nodes.map((node) => `Node ${nodeLabel(node.id)}`)]}
    rows=${status.groups.map(groupName).map((group) =>
      [group, ...nodes.map((node) => node.replicas.find((replica) => replica.group === group)?.role)])} />`
  return html`<div class=${answer.error && 'stale'}>
    <${Pending} answer=${answer} />
    ${answer.error && html`<p class="notice warn">
      This page shows the state at ${clock(at)}. You can also open it on the other nodes listed below.
    </p>`}
    <${Vitals} ...${{ nodes, archive }} />
    <${ClusterMap} name=${status.region} nodes=${nodes} regions=${regions} />
    <${Doctor} ...${{ status, nodes }} archive=${archive.value} />
    <${Grid} label="Regions" head=${['Region', 'State', 'Pending changes']}
      empty=${!seesRegions && 'To see other regions, open this page on a node that has the replicator role.'}
      rows=${regions.map(({ name, state, problem, pending }) =>
        [name, problem ? `${state}: ${problem}` : state, count(pending)])} />
    ${strongTables.length > 0 && html`<${Grid} label="Strongly consistent tables"
      head=${['Strongly consistent table', 'State', 'Quorum', 'Leader', 'Lag']} rows=${strongTables.map(strongRowOf)} />`}
    <${Folded} summary="Groups as a table" content=${groups} />
    <${Tasks} tasks=${status.tasks} />
    <${Ring} groups=${status.groups} />
  </div>`
}
