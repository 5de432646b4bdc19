// How the cluster is now: the sentence of dyna status, a picture, and the same in tables.
import { html } from './library.js'
import { cluster } from './api.js'
import { useAnswer } from './hooks.js'
import { Folded, Grid, Pending, clock, count, size } from './parts.js'
import { ClusterMap } from './map.js'
import { Ring } from './ring.js'
import { Tasks, evacuationOf } from './tasks.js'

const BEHIND_ENTRIES = 1000 // less is what a follower has under way
const BEHIND_MS = 10_000

const nameOf = (group) => group.group === 0 ? 'Catalog' : `Group ${group.group}`

function roleOf(group, { node, voter, state }, isAlive) {
  if (!isAlive) return 'unreachable'
  if (group.leaderNode === node) return 'leader'
  const isBehind = !voter || !state || state.needsSnapshot || Number(state.lag) > BEHIND_ENTRIES
  return isBehind ? 'catching up' : 'follower'
}

function nodesOf(status) {
  return status.nodes.flatMap(({ definition, alive, load, ...report }) => {
    const replicas = status.groups.flatMap((group) => group.replicas.filter((one) => one.node === definition.id)
      .map((replica) => ({ group: nameOf(group), role: roleOf(group, replica, alive) })))
    const isRemoved = definition.state !== 'NODE_STATE_ACTIVE'
    const evacuation = !isRemoved && evacuationOf(definition, status.tasks)
    const since = !evacuation && Number(report.silentSinceMs) ? ` since ${clock(report.silentSinceMs)}` : ''
    const trouble = isRemoved ? 'removed' : !alive ? `unreachable${since}`
      : report.diskNearlyFull ? 'disk nearly full' : report.clockOff ? 'clock offset too large' : ''
    const tone = !alive ? 'bad' : trouble || evacuation ? 'warn' : 'good'
    const state = [evacuation, trouble].filter(Boolean).join(', ') || 'reachable'
    return isRemoved && replicas.length === 0 ? [] : { ...definition, replicas, tone, state, load }
  })
}

function regionOf({ definition, reachable, problem, links }) {
  const lagMs = links.reduce((most, link) => Math.max(most, Number(link.lagMs)), 0)
  const isDetached = links.some((link) => link.state?.detached)
  const lag = links.length === 0 ? 'no shared tables'
    : isDetached ? 'a table must be resynchronized' : `lag ${(lagMs / 1000).toFixed(1)} s`
  return {
    name: definition.name,
    problem,
    pending: links.reduce((sum, link) => sum + Number(link.state?.pendingRecords ?? 0), 0),
    state: reachable ? lag : `unreachable, ${lag}`,
    tone: !reachable ? 'bad' : isDetached || lagMs > BEHIND_MS ? 'warn' : 'good',
  }
}

async function survey() {
  const status = await cluster('ClusterStatus', { utcOffsetMinutes: -new Date().getTimezoneOffset() })
  const nodes = nodesOf(status)
  const seesRegions = nodes.some((node) => node.id === status.answeredBy && node.replicator)
  const regions = seesRegions ? (await cluster('RegionStatus')).regions.map(regionOf) : []
  return { status, nodes, regions, seesRegions, at: Date.now() }
}

export function Overview() {
  const answer = useAnswer(survey, [], 2000)
  if (!answer.value) return html`<${Pending} answer=${answer} />`
  const { status, nodes, regions, seesRegions, at } = answer.value
  const tone = !status.writable ? 'bad' : status.complete && nodes.every((one) => one.tone === 'good') ? 'good' : 'warn'
  const link = (address) => address && html`<a href="//${address}/console/#/overview">${address}</a>`
  const groups = () => html`<${Grid} label="Groups" head=${['Group', ...nodes.map((node) => `Node ${node.id}`)]}
    rows=${status.groups.map(nameOf).map((group) =>
      [group, ...nodes.map((node) => node.replicas.find((replica) => replica.group === group)?.role)])} />`
  return html`<div class=${answer.error && 'stale'}>
    <${Pending} answer=${answer} />
    ${answer.error
      ? html`<p>This page shows the state at ${clock(at)}. You can also open it on the other nodes listed below.</p>`
      : html`<p class="notice ${tone}" role="status"><strong>${status.summary}</strong></p>`}
    <${ClusterMap} name=${status.region} nodes=${nodes} regions=${regions} />
    <${Grid} label="Nodes" head=${['Node', 'Zone', 'Address', 'State', 'Replicas', 'Groups led', 'Data', 'CPU']}
      rows=${nodes.map((node) => [
        node.id, node.zone, link(node.httpAddress), html`<span class=${node.tone}>${node.state}</span>`,
        node.replicas.length, node.replicas.filter((replica) => replica.role === 'leader').length,
        node.storage && node.load && `${size(Number(node.load.bytes))} of ${size(Number(node.load.capacityBytes))}`,
        node.load && `${Math.round(100 * node.load.cpu)}%`,
      ])} />
    <${Grid} label="Regions" head=${['Region', 'State', 'Pending changes']}
      empty=${!seesRegions && 'To see other regions, open this page on a node that has the replicator role.'}
      rows=${regions.map(({ name, state, problem, pending }) =>
        [name, problem ? `${state}: ${problem}` : state, count(pending)])} />
    <${Folded} summary="Groups as a table" content=${groups} />
    <${Tasks} tasks=${status.tasks} />
    <${Ring} groups=${status.groups} />
  </div>`
}
