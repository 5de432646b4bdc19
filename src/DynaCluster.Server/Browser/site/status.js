// The state of each node and its replicas, derived from ClusterStatus.
import { cluster } from './api.js'
import { clock } from './text.js'

const BEHIND_ENTRIES = 1000 // a healthy follower can have this many in flight

export const readStatus = () => cluster('ClusterStatus', { utcOffsetMinutes: -new Date().getTimezoneOffset() })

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
function roleOf(group, { node, voter, state }, isAlive) {
  if (!isAlive) return 'unreachable'
  if (group.leaderNode === node) return 'leader'
  const isBehind = !voter || !state || state.needsSnapshot || Number(state.lag) > BEHIND_ENTRIES
  return isBehind ? 'catching up' : 'follower'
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
      : report.diskNearlyFull ? 'disk nearly full' : report.clockOff ? 'clock offset too large' : ''
    const tone = !report.alive ? 'bad' : trouble || evacuation ? 'warn' : 'good'
    const state = [evacuation, trouble].filter(Boolean).join(', ') || 'reachable'
    return isRemoved && replicas.length === 0 ? [] : { ...definition, ...report, replicas, tone, state }
  })
}
