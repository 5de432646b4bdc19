// The rewind of one fixed time window: its preview, the confirmation, the job's progress, and the report.
import { html, useState } from './library.js'
import { cluster, isDenial } from './api.js'
import { DialogButton } from './dialog.js'
import { Button, Checkbox } from './forms.js'
import { jobName, stateOf } from './jobs.js'
import { ZONE, fractionOf, utcTime } from './local-time.js'
import { Command, PendingOrDenied, Problem, Waiting } from './parts.js'
import { denialOf } from './permissions.js'
import { Copying, useJournal } from './recovery.js'
import { aimOptions, aimedRequest, describeAim, isAimed, mayHaveAim } from './rewind-aim.js'
import { RewindReport, itemsLeftAlone, itemsWith } from './rewind-report.js'
import { shellWord } from './shell.js'
import { countOf, dateTime } from './text.js'

const SLOW_MS = 20_000 // the server ends a call after 25 s
const SAMPLE_ITEMS = 5

/** @param {RewindAim} aim */
const warningOf = (aim) => `A rewind undoes every write in the window${isAimed(aim) ? ` to ${describeAim(aim)}` : ''}, `
  + "including good ones. You cannot widen the window later, because the rewind's own writes count as later writes. "
  + 'Check the start against the histories of some items.'

/** @param {number | string} ms */
export const exactTime = (ms) => dateTime(ms) + fractionOf(ms).replace('.000', '')
/** @param {RewindWindow} window */
const describe = ({ fromMs, toMs }) => html`${`From ${exactTime(fromMs)} to ${exactTime(toMs)} (${ZONE})`}<br />
  ${`In UTC: ${utcTime(fromMs)} to ${utcTime(toMs)}`}`

/** @type {(title: string, window: RewindWindow) => View} */
const heading = (title, window) => html`<h3>${title}</h3><p class="quiet">${describe(window)}</p>`

/**
 * The sample is left out if the user may not read the histories of all items.
 * @type {(window: RewindWindow, aim: RewindAim) => Promise<RewindSummary>}
 */
async function read(window, aim) {
  const request = aimedRequest(window, aim)
  const withoutSample = () => isAimed(aim) ? cluster('ReadAimedRewind', request) : cluster('ReadRewind', window)
  return await denialOf(['dynacluster:ReadHistory', window.tableName]) ? withoutSample()
    : cluster('ReadAimedRewind', { ...request, sample: SAMPLE_ITEMS })
      .catch((error) => isDenial(error) && !aim.filter ? withoutSample() : Promise.reject(error))
}

/** @type {(window: RewindWindow, aim: RewindAim) => Promise<RewindSummary>} */
async function readSummary(window, aim) {
  const startedMs = Date.now()
  return read(window, aim).catch((error) => {
    throw Date.now() - startedMs < SLOW_MS ? error : Object.assign(new Error('The journal could not be read within the '
      + "console's limit of 25 seconds. Run this command instead, which has no limit."), { name: 'TimeoutError' })
  })
}

/** @param {{ window: RewindWindow, aim: RewindAim, summary: RewindSummary, begun: (job: Job) => void }} props */
function Confirmation({ window, aim, summary, begun }) {
  const { tableName } = window, items = countOf(itemsWith(summary, 'PENDING'), 'item')
  const all = [
    'dynacluster:BeginRewind', 'dynamodb:PutItem', 'dynamodb:DeleteItem', 'dynamodb:RestoreTableToPointInTime',
  ].map((action) => [action, tableName])
  /** @param {Fields} fields */
  async function begin({ global, partial }) {
    const request = { ...window, allowsGlobal: Boolean(global), allowsPartial: Boolean(partial) }
    const { jobs } =
      await (isAimed(aim) ? cluster('BeginAimedRewind', aimedRequest(request, aim)) : cluster('BeginRewind', request))
    begun(jobs[0])
  }
  const effect = aim.attributes.length > 0
    ? `This puts ${aim.attributes.join(', ')} of ${items} of ${tableName} back as before the window, and keeps their `
      + 'other attributes. An item in which these were changed again later is left alone.'
    : `This puts ${items} of ${tableName} back as before the window. An item that was created in the window is `
      + 'deleted, and one that was written again later is left alone.'
  return html`<${DialogButton} look="bad" title="Rewind this window" verb="Rewind ${items}" needs=${{ all }}
    act=${begin}>
    <p>${effect} The table keeps serving requests.</p>
    <p><strong>${describe(window)}</strong></p>
    <p class="notice warn">${warningOf(aim)}</p>
    <p>The restored items are ordinary writes, so they reach streams, and triggers run for them.</p>
    ${itemsLeftAlone(summary) > 0 && html`<${Checkbox} name="partial" required
      label="I accept that items are left alone, so that a transaction may be only partly undone" />`}
    ${summary.isGlobal && html`<p>This is a global table. The other regions follow, and all must be reachable.</p>
      <${Checkbox} name="global" required
        label="I accept that the rewind can overwrite a write that another region accepts while it runs" />`}
  <//>`
}

/** @param {{ job: Job }} props */
function Progress({ job }) {
  const { parts, phase, delay } = job, done = parts.filter((part) => part.isDone).length
  const items = parts.reduce((total, part) => total + Number(part.items), 0)
  const ranges = `${done} of ${countOf(parts.length, 'range')}`
  return html`<p class="notice" role="status">
      ${phase === 'JOB_PHASE_RUNNING'
        ? html`<progress aria-label="Rewind" max=${parts.length} value=${done} />
          ${` Rewinding: ${countOf(items, 'item')} so far, ${ranges} done.`}`
        : html`<${Waiting} />
          ${phase === 'JOB_PHASE_CHECKING' ? ` Checking the journal: ${ranges} done.` : ' Starting.'}`}
    </p>
    ${delay && html`<p class="notice warn">Waiting: ${delay}</p>`}
    <p class="quiet">${'The rewind continues if you leave this page. To stop it, run '}
      <code>dyna backup cancel ${jobName(job)}</code>.</p>`
}

/**
 * `job` is the latest rewind of this window, if there is one.
 * @typedef {{ table: TableDescription, window: RewindWindow, aim: RewindAim, job?: Job,
 *   showHistory: (key: Item) => void }} RewindProps
 */

/** @param {RewindProps & { begun: (job: Job) => void }} props */
function Summary({ table, window, aim, job, begun, showHistory }) {
  const answer = useJournal(() => readSummary(window, aim), [])
  if (answer.isCopying) return html`<${Copying} />`
  const summary = answer.error ? undefined : answer.value, state = job && stateOf(job)
  const isComplete = state === 'completed' || summary?.isComplete
  const command = `dyna table rewind ${shellWord(window.tableName)} --from ${utcTime(window.fromMs)} `
    + `--to ${utcTime(window.toMs)}${aimOptions(aim)}`
  const failure = job && state === 'failed' && !isComplete && new Error(`The rewind failed: ${job.failureMessage}\n`
    + 'Some items may be restored already. To restore the rest, rewind this window again.')
  return html`${heading(job || isComplete ? 'Report' : 'Preview', window)}<${Problem} error=${failure} />
    ${isComplete && summary && (itemsLeftAlone(summary) === 0
      ? html`<p class="notice good" role="status">The rewind is complete.</p>`
      : html`<p class="notice warn" role="status">${`The rewind has ended, and has left ${
        countOf(itemsLeftAlone(summary), 'item')} alone.`}</p>`)}
    <${PendingOrDenied} answer=${answer} what="the items of this window"
      action=${`the permission dynacluster:ReadRewind on the table, and no Deny of dynamodb:Scan${aim.filter
        && '. A filter also requires dynacluster:ReadHistory and dynamodb:GetItem for all items'}`} />
    ${answer.error?.name === 'TimeoutError' ? html`<${Command} text=${command} />`
      : answer.error && !isDenial(answer.error) && html`<${Button} onClick=${answer.reload}>Read again<//>`}
    ${summary && html`<${RewindReport} ...${{ table, summary, showHistory }}>
      ${!isComplete && (itemsWith(summary, 'PENDING') === 0 ? html`<p>No other item can be restored.</p>` : html`
        <p class="notice warn">${!job && 'Nothing has been changed yet. '}${warningOf(aim)}</p>
        <${Confirmation} ...${{ window, aim, summary, begun }} />`)}
    <//>`}`
}

/** `jobs` are the table's latest rewinds. @param {Omit<RewindProps, 'job'> & { jobs: Answer<Job[]> }} props */
export function Rewind({ jobs, ...props }) {
  const { fromMs, toMs } = props.window
  const [started, setStarted] = useState(/** @type {Job | undefined} */ (undefined))
  // An ended job may have had other values in its filter. The summary says whether this rewind is complete.
  const listed = jobs.value?.find((one) => Number(one.rewind?.fromMs) === fromMs && Number(one.rewind?.toMs) === toMs
    && mayHaveAim(one, props.aim)
    && (!props.aim.values || stateOf(one) === 'running' || (started && jobName(one) === jobName(started))))
  // Until the next poll, the list lacks the job that was started here.
  const job = started && (!listed || jobName(listed) < jobName(started)) ? started : listed
  /** @param {Job} begun */
  const follow = (begun) => { setStarted(begun); jobs.reload() }
  if (!jobs.value && !jobs.error) return html`<${Waiting} />`
  if (!job || stateOf(job) !== 'running') {
    return html`<${Summary} key=${job && jobName(job)} ...${props} job=${job} begun=${follow} />`
  }
  return html`${heading('Progress', props.window)}${!isDenial(jobs.error) ? html`<${Progress} job=${job} />` : html`
    <p class="notice warn" role="status">${`The rewind has started as job ${jobName(job)}. Following it requires the `
      + 'permission dynacluster:ListJobs. When it has completed, the preview of this window becomes its report.'}</p>
    <${Button} onClick=${() => setStarted(undefined)}>Read the window again<//>`}`
}
