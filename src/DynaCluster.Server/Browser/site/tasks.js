// The cluster's drains, replacements, repairs and splits.
import { html } from './library.js'
import { Folded, Grid, countOf, size } from './parts.js'

/** The last word of an enum value, such as "done". */
const word = (value) => value.split('_').pop().toLowerCase()
const isRunning = ({ task }) => word(task.state) === 'running'

/** "draining", "drained", "away", or nothing. */
export function evacuationOf(node, tasks) {
  const evacuation = word(node.standing?.evacuation ?? 'none')
  const last = tasks.findLast(({ task }) => task.node === node.id)
  return evacuation === 'none' ? '' : evacuation === 'draining' && last && !isRunning(last) ? 'drained' : evacuation
}

const subjectOf = ({ kind, node, replacement, group, cause }) => ({
  drain: `Drain node ${node}`,
  replace: `Replace node ${node} with node ${replacement}`,
  repair: `Repair the groups of node ${node}`,
  split: `Split group ${group}${word(cause) === 'operator' ? '' : ` by ${word(cause)}`}`,
})[word(kind)]

function progressOf(report) {
  const { task, replicasLeft, bytesLeft } = report
  if (task.group || !isRunning(report)) return word(task.state) + (task.child ? `, created group ${task.child}` : '')
  const all = Math.max(task.replicas, replicasLeft) // a split can add replicas during a drain
  return html`<progress aria-label="Task ${task.id}" max=${all || 1} value=${all - replicasLeft} />
    ${` ${replicasLeft} of ${countOf(all, 'replica')} left (${size(Number(bytesLeft))})`}`
}

function rowOf(report) {
  const { id, note, startedAtMs, startedBy } = report.task
  const reason = note && html`<span class="wrap warn">${isRunning(report) && 'Waiting: '}${note}</span>`
  const started = new Date(Number(startedAtMs)).toLocaleString('sv')
  return [id, subjectOf(report.task), started, startedBy, [progressOf(report), reason]]
}

const TaskGrid = ({ tasks, ...rest }) =>
  html`<${Grid} head=${['ID', 'Task', 'Started', 'By', 'Progress']} rows=${tasks.map(rowOf).reverse()} ...${rest} />`

export function Tasks({ tasks }) {
  const ended = tasks.filter((one) => !isRunning(one))
  return tasks.length > 0 && html`<section aria-label="Tasks">
    <h2>Tasks</h2>
    <${TaskGrid} label="Running tasks" tasks=${tasks.filter(isRunning)} empty="No task is running." />
    ${ended.length > 0 && html`<${Folded} summary="Ended tasks"
      content=${() => html`<${TaskGrid} label="Ended tasks" tasks=${ended} />`} />`}
  </section>`
}
