// A table's point-in-time recovery and backups, and restoring them into a new table.
import { html, useState } from './library.js'
import { dynamo } from './api.js'
import { DialogButton } from './dialog.js'
import { Choice, Field } from './forms.js'
import { useAnswer } from './hooks.js'
import { ZONE, localTime } from './local-time.js'
import { Grid, Pending, PendingOrDenied, Problem } from './parts.js'
import { useRecovery } from './recovery.js'
import { NOT_RESTORED, listBackups, useRestores } from './restores.js'
import { useArchiveStatus } from './status.js'
import { RECOVERY_DAYS_MAX } from './table-definition.js'
import { countOf, dateTime, duration, size } from './text.js'
import { Undo } from './undo.js'

/** @import { Recovery } from './recovery.js' */
/** @import { StartRestore } from './restores.js' */

/**
 * The latest time is the one that was shown when the dialog opened: by now, a later one may include the mistake.
 * The time in UTC is also shown, because a local time is ambiguous when clocks are set back.
 * @param {{ latestMs: number }} props
 */
function TimeFields({ latestMs }) {
  const [shown] = useState(latestMs - latestMs % 1000)
  const [isLatest, setLatest] = useState(true)
  const [time, setTime] = useState(() => localTime(Date.now()))
  const chosen = new Date(time)
  return html`<div class="row">
    <${Choice} label="Restore to" options=${{ latest: 'The latest time', chosen: 'A chosen time' }}
      onChange=${(event) => setLatest(event.target.value === 'latest')} />
    ${isLatest && html`<input type="hidden" name="time" value=${new Date(shown).toISOString()} />
      <span class="quiet">${`${dateTime(shown)} (${ZONE})`}</span>`}
    ${!isLatest && html`<${Field} label="Time (${ZONE})" name="time" type="datetime-local" step="1" required
      value=${time} onInput=${(event) => setTime(event.target.value)} />
      <span class="quiet">${!Number.isNaN(chosen.getTime()) && `In UTC: ${chosen.toISOString().slice(0, 19)}Z`}</span>`}
  </div>`
}

/** @param {{ TableName: string, recovery: Recovery, restore: StartRestore }} props */
function PointInTime({ TableName, recovery, restore }) {
  const { answer, earliestMs, latestMs } = recovery
  /** @param {Fields} fields */
  const restoreToTime = ({ target, time }) => restore('RestoreTableToPointInTime', target, {
    SourceTableName: TableName,
    RestoreDateTime: new Date(time).getTime() / 1000,
  })
  /** @param {Fields} fields */
  const turnOn = ({ days }) => recovery.turnOn(days)
  const whenOn = () => html`
    <p>${`Point-in-time recovery is on, with a period of ${countOf(recovery.days, 'day')}.`}</p>
    <p>${earliestMs && latestMs
      ? `Earliest restorable time: ${dateTime(earliestMs)}. Latest restorable time: ${dateTime(latestMs)} (${ZONE}).`
      : 'The restorable times appear when the first copy of the table is made.'}</p>
    <div class="row">
      <${DialogButton} key="restore" look="primary" title="Restore to a point in time" verb="Restore"
        needs=${['dynamodb:RestoreTableToPointInTime', TableName]} act=${restoreToTime} disabled=${!latestMs}>
        <${Field} label="New table name" name="target" required /><${TimeFields} latestMs=${latestMs} />
        <p>${NOT_RESTORED}</p>
      <//>
      <${DialogButton} key="off" look="bad" title="Turn off point-in-time recovery" verb="Turn off"
        needs=${recovery.needs} act=${recovery.turnOff}>
        <p>This permanently discards the history of ${TableName}. Its backups are not deleted.</p>
      <//>
    </div>`
  const whenOff = () => html`
    <p>Point-in-time recovery is off. When it is on, you can restore the table to any second of the recovery period.</p>
    <${DialogButton} key="on" title="Turn on point-in-time recovery" verb="Turn on"
      needs=${recovery.needs} act=${turnOn}>
      <${Field} label="Recovery period in days" name="days" type="number" min="1" max=${RECOVERY_DAYS_MAX}
        defaultValue=${RECOVERY_DAYS_MAX} required />
    <//>`
  return html`<section><h2>Point-in-time recovery</h2><${Pending} answer=${answer} />
    ${answer.value && (recovery.isOn ? whenOn() : whenOff())}
  </section>`
}

/** @param {{ name: string, archive: ArchiveStatus }} props */
function ArchiveProblem({ name, archive: { problem, tables } }) {
  const isStale = tables.some((table) => table.tableName === name && table.isStale)
  const text = problem || (isStale && `The recent changes of ${name} are not known to be in the archive.`)
  return text && html`<p class="notice bad" role="alert">
    ${`${text}\nFor details, run `}<code>dyna backup status</code>.
  </p>`
}

/** @param {{ name: string, answer: Answer<ArchiveStatus> }} props */
function Schedule({ name, answer }) {
  const schedule = answer.value?.tables.find((one) => one.tableName === name)?.schedule
  const command = html`<code>dyna backup schedule ${name}</code>`
  if (!answer.value) {
    return html`<${PendingOrDenied} answer=${answer} what="the schedule"
      action="the permission dynacluster:ArchiveStatus" />`
  }
  if (!schedule) return html`<p>No backups are scheduled. To schedule them, use ${command}.</p>`
  const [intervalMs, lastMs, firstMs] = [schedule.intervalMs, schedule.lastAtMs, schedule.firstAtMs].map(Number)
  const nextMs = lastMs ? lastMs + intervalMs : firstMs
  return html`<p>${`${schedule.isIncremental ? 'Incremental backups' : 'Backups'} are scheduled at intervals of `
    + `${duration(intervalMs)}, and the latest ${schedule.keep} are kept. The next one is due `
    + `${nextMs ? `at ${dateTime(nextMs)}` : 'now'}. To change this, use `}${command}.</p>`
}

/** @param {{ table: TableDescription, restore: StartRestore, archive: Answer<ArchiveStatus> }} props */
function BackupList({ table, restore, archive }) {
  const { TableName, TableId } = table
  const answer = useAnswer(() => listBackups(TableName), [], 2000)
  const [created, setCreated] = useState('')
  // A backup that fails disappears from the list, so the one created here is followed separately.
  const outcome = useAnswer(async () => created && dynamo('DescribeBackup', { BackupArn: created }).then(
    (found) => found.BackupDescription.BackupDetails.BackupStatus,
    (error) => error.name === 'BackupNotFoundException' ? 'DELETED' : undefined), [created], 2000)
  /** @param {Fields} fields */
  async function create({ BackupName }) {
    setCreated((await dynamo('CreateBackup', { TableName, BackupName })).BackupDetails.BackupArn)
    answer.reload()
  }
  /** @param {string} BackupArn */
  async function remove(BackupArn) {
    setCreated('')
    await dynamo('DeleteBackup', { BackupArn }).then(answer.reload)
  }
  const rows = answer.value?.toReversed().map(({ BackupArn, BackupName, BackupStatus, BackupType, ...backup }) => [
    BackupName + (backup.TableId === TableId ? '' : ' (of a deleted table)'),
    dateTime(backup.BackupCreationDateTime * 1000),
    BackupType,
    BackupStatus === 'CREATING' ? html`<progress aria-label="Backup ${BackupName}" /> CREATING` : BackupStatus,
    size(backup.BackupSizeBytes ?? 0),
    BackupStatus === 'AVAILABLE' && html`<${DialogButton} key=${BackupArn} look="link" title="Restore ${BackupName}"
      text="Restore" verb="Restore" needs=${['dynamodb:RestoreTableFromBackup', BackupArn]}
      act=${(/** @type {Fields} */ { target }) => restore('RestoreTableFromBackup', target, { BackupArn })}>
      <${Field} label="New table name" name="target" required /><p>${NOT_RESTORED}</p>
    <//>`,
    BackupStatus === 'AVAILABLE' && BackupType === 'USER' && html`<${DialogButton} key=${BackupArn} look="link bad"
      title="Delete ${BackupName}" text="Delete" verb="Delete" needs=${['dynamodb:DeleteBackup', BackupArn]}
      act=${() => remove(BackupArn)}>
      <p>This permanently deletes the backup of ${dateTime(backup.BackupCreationDateTime * 1000)}.</p>
      ${BackupName === 'scheduled' && html`<p>If the schedule is incremental, the items that its other backups need stay
        in the archive.</p>`}
    <//>`,
  ])
  const failure = created && outcome.value === 'DELETED'
    && new Error(`The backup failed or was deleted. To see why, run: dyna backup show ${created.split('/').pop()}`)
  return html`<section><h2>Backups</h2><${Pending} answer=${answer} /><${Problem} error=${failure} />
    <${Schedule} name=${TableName} answer=${archive} />
    <${DialogButton} look="primary" title="Create backup" verb="Create" act=${create}
      needs=${['dynamodb:CreateBackup', TableName]}>
      <${Field} label="Backup name" name="BackupName" required />
    <//>
    ${rows && html`<${Grid} label="Backups" rows=${rows} empty="This table has no backups."
      head=${['Name', `Time (${ZONE})`, 'Type', 'Status', 'Size', 'Restore', 'Delete']} />`}
  </section>`
}

/** @param {TabProps} props */
export function Backups({ table, query }) {
  const recovery = useRecovery(table.TableName), archive = useArchiveStatus()
  const { restore, progress } = useRestores()
  return html`${progress}
    ${archive.value && html`<${ArchiveProblem} name=${table.TableName} archive=${archive.value} />`}
    <${PointInTime} TableName=${table.TableName} ...${{ recovery, restore }} />
    <${BackupList} ...${{ table, restore, archive }} />
    <${Undo} ...${{ table, query, recovery }} />`
}
