// The state of each node and its replicas, derived from ClusterStatus.
import { cluster } from './api.js'
import { useAnswer } from './hooks.js'
import { clock } from './text.js'

const BEHIND_ENTRIES = 1000 // a healthy follower can have this many in flight
const FAULTS = ['damaged', 'disputed', 'disk hangs'] // other problems end when the replica has caught up

export const readStatus = () => cluster('ClusterStatus', { utcOffsetMinutes: -new Date().getTimezoneOffset() })
  .then(noteHosts)
export const useArchiveStatus = () => useAnswer(() => cluster('ArchiveStatus'), [], 10_000)

/** The last word of an enum value, such as "done". @param {string} value */
export const lastWord = (value) => value.replace(/.*_/, '').toLowerCase()
/** @param {TaskReport} report */
export const isRunning = ({ task }) => lastWord(task.state) === 'running'
/** @param {GroupReport} report */
export const groupName = ({ group }) => group === 0 ? 'Catalog' : `Group ${group}`
/** @param {string} id */
export const nodeLink = (id) => `#/overview/node-${id}`

/** "draining", "drained", "away", or nothing. @type {(node: NodeDefinition, tasks: TaskReport[]) => string} */
function evacuationOf(node, tasks) {
  const evacuation = lastWord(node.standing?.evacuation ?? 'none')
  const last = tasks.findLast(({ task }) => task.node === node.id)
  return evacuation === 'none' ? '' : evacuation === 'draining' && last && !isRunning(last) ? 'drained' : evacuation
}

/** @type {(group: GroupReport, replica: ReplicaReport, isAlive: boolean) => string} */
function roleOf(group, { node, voter, state, problem }, isAlive) {
  if (!isAlive) return 'unreachable'
  if (FAULTS.includes(problem)) return 'faulty'
  if (group.leaderNode === node) return 'leader'
  const isBehind = !voter || !state || problem || Number(state.lag) > BEHIND_ENTRIES
  return isBehind ? 'catching up' : 'follower'
}

/** @type {(report: Omit<NodeReport, 'definition'>, replicas: ReplicaReport[]) => string} */
function troubleOf(report, replicas) {
  const fault = replicas.find(({ problem }) => FAULTS.includes(problem))?.problem
  if (fault) return fault === 'disk hangs' ? fault : `${fault} replica`
  if (report.diskSlow) return 'slow disk'
  if (report.diskNearlyFull) return 'disk nearly full'
  if (report.clockOff) return 'clock offset too large'
  if (report.failedLinks.length > 0) return `cannot reach node ${report.failedLinks.map(nodeLabel).join(', ')}`
  if (report.nextStartBlocked) return 'could not start again; run dyna doctor'
  return report.deletionsPostponed ? 'deletions postponed' : ''
}

/** @param {NodeDefinition} node */
const hostOf = (node) => node.nodeAddress.replace(/:\d+$/, '').replace(/^\[|\]$/g, '')

/** @type {Map<string, string>} */
let hosts = new Map()

/** A node's number with its host, as in "2 (db2)", from the latest status. The banner of every page reads that.
 * @param {string} id */
export const nodeLabel = (id) => hosts.has(id) ? `${id} (${hosts.get(id)})` : id

/** A host that all nodes share says nothing, and neither does their domain. @param {ClusterStatus} status */
function noteHosts(status) {
  const all = status.nodes.map(({ definition }) => hostOf(definition)), different = new Set(all).size
  const short = all.map((host) => /^[\d.]+$|:/.test(host) ? host : host.split('.')[0])
  const shown = new Set(short).size === different ? short : all
  hosts = new Map(different > 1 ? status.nodes.map(({ definition }, i) => [definition.id, shown[i]]) : [])
  return status
}

/** @typedef {ReturnType<typeof nodesOf>[number]} NodeSummary */

/** Leaves out the removed nodes that have no replicas. @param {ClusterStatus} status */
export function nodesOf(status) {
  return status.nodes.flatMap(({ definition, ...report }) => {
    const replicas = status.groups.flatMap((group) => group.replicas.filter((one) => one.node === definition.id)
      .map((replica) => ({ ...replica, group: groupName(group), role: roleOf(group, replica, report.alive) })))
    const isRemoved = definition.state !== 'NODE_STATE_ACTIVE'
    const evacuation = !isRemoved && evacuationOf(definition, status.tasks)
    const since = !evacuation && Number(report.silentSinceMs) ? ` since ${clock(report.silentSinceMs)}` : ''
    const trouble = isRemoved ? 'removed' : !report.alive ? `unreachable${since}`
      : troubleOf(report, replicas)
    const tone = !report.alive ? 'bad' : trouble || evacuation ? 'warn' : 'good'
    const state = [evacuation, trouble].filter(Boolean).join(', ') || 'reachable'
    return isRemoved && replicas.length === 0 ? [] : { ...definition, ...report, replicas, tone, state }
  })
}
