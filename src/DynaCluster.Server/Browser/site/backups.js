// A table's point-in-time recovery and backups, and restoring them into a new table.
import { html, useState } from './library.js'
import { dynamo } from './api.js'
import { DialogButton } from './dialog.js'
import { Choice, Field } from './forms.js'
import { useAnswer } from './hooks.js'
import { Grid, Pending, Problem, Waiting } from './parts.js'
import { describeTable } from './schema.js'
import { RECOVERY_DAYS_MAX } from './table-definition.js'
import { countOf, size } from './text.js'

/** @typedef {(operation: RestoreOperation, target: string, request: object) => Promise<void>} StartRestore */

const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone
const NOT_RESTORED = 'The new table gets the items, indexes and capacity settings. '
  + 'It does not get the stream, TTL, tags, deletion protection or point-in-time recovery.'

/** Unix seconds in the browser's time zone, in the form of a datetime-local field. @param {number} seconds */
function localTime(seconds) {
  const time = new Date(seconds * 1000)
  return new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 19)
}
/** @param {number} seconds */
const shownTime = (seconds) => localTime(seconds).replace('T', ' ')

/**
 * The latest time is the one that was shown when the dialog opened: by now, a later one may include the mistake.
 * The time in UTC is also shown, because a local time is ambiguous when clocks are set back.
 * @param {{ latest: number }} props
 */
function TimeFields({ latest }) {
  const [shown] = useState(Math.floor(latest))
  const [isLatest, setLatest] = useState(true)
  const [time, setTime] = useState(() => localTime(Date.now() / 1000))
  const chosen = new Date(time)
  return html`<div class="row">
    <${Choice} label="Restore to" options=${{ latest: 'The latest time', chosen: 'A chosen time' }}
      onChange=${(event) => setLatest(event.target.value === 'latest')} />
    ${isLatest && html`<input type="hidden" name="time" value=${new Date(shown * 1000).toISOString()} />
      <span class="quiet">${`${shownTime(shown)} (${ZONE})`}</span>`}
    ${!isLatest && html`<${Field} label="Time (${ZONE})" name="time" type="datetime-local" step="1" required
      value=${time} onInput=${(event) => setTime(event.target.value)} />
      <span class="quiet">${!Number.isNaN(chosen.getTime()) && `In UTC: ${chosen.toISOString().slice(0, 19)}Z`}</span>`}
  </div>`
}

/** @param {{ TableName: string, restore: StartRestore }} props */
function Recovery({ TableName, restore }) {
  const answer = useAnswer(() => dynamo('DescribeContinuousBackups', { TableName }), [], 5000)
  const recovery = answer.value?.ContinuousBackupsDescription.PointInTimeRecoveryDescription ?? {}
  const { RecoveryPeriodInDays = 0, EarliestRestorableDateTime: earliest, LatestRestorableDateTime: latest } = recovery
  /** @param {object} PointInTimeRecoverySpecification */
  const update = (PointInTimeRecoverySpecification) =>
    dynamo('UpdateContinuousBackups', { TableName, PointInTimeRecoverySpecification }).then(answer.reload)
  /** @param {Fields} fields */
  const restoreToTime = ({ target, time }) => restore('RestoreTableToPointInTime', target, {
    SourceTableName: TableName,
    RestoreDateTime: new Date(time).getTime() / 1000,
  })
  /** @param {Fields} fields */
  const turnOn = ({ days }) => update({ PointInTimeRecoveryEnabled: true, RecoveryPeriodInDays: Number(days) })
  const mayUpdate = ['dynamodb:UpdateContinuousBackups', TableName]
  const whenOn = () => html`
    <p>${`Point-in-time recovery is on, with a period of ${countOf(RecoveryPeriodInDays, 'day')}.`}</p>
    <p>${earliest && latest
      ? `Earliest restorable time: ${shownTime(earliest)}. Latest restorable time: ${shownTime(latest)} (${ZONE}).`
      : 'The restorable times appear when the first copy of the table is made.'}</p>
    <div class="row">
      <${DialogButton} key="restore" look="primary" title="Restore to a point in time" verb="Restore"
        needs=${['dynamodb:RestoreTableToPointInTime', TableName]} act=${restoreToTime} disabled=${!latest}>
        <${Field} label="New table name" name="target" required /><${TimeFields} latest=${latest ?? 0} />
        <p>${NOT_RESTORED}</p>
      <//>
      <${DialogButton} key="off" look="bad" title="Turn off point-in-time recovery" verb="Turn off"
        needs=${mayUpdate} act=${() => update({ PointInTimeRecoveryEnabled: false })}>
        <p>This permanently discards the history of ${TableName}. Its backups are not deleted.</p>
      <//>
    </div>`
  const whenOff = () => html`
    <p>Point-in-time recovery is off. When it is on, you can restore the table to any second of the recovery period.</p>
    <${DialogButton} key="on" title="Turn on point-in-time recovery" verb="Turn on"
      needs=${mayUpdate} act=${turnOn}>
      <${Field} label="Recovery period in days" name="days" type="number" min="1" max=${RECOVERY_DAYS_MAX}
        defaultValue=${RECOVERY_DAYS_MAX} required />
    <//>`
  return html`<section><h2>Point-in-time recovery</h2><${Pending} answer=${answer} />
    ${answer.value && (recovery.PointInTimeRecoveryStatus === 'ENABLED' ? whenOn() : whenOff())}
  </section>`
}

/** @type {(table: string, after?: string) => Promise<BackupSummary[]>} */
async function listBackups(TableName, ExclusiveStartBackupArn) {
  const page = await dynamo('ListBackups', { TableName, BackupType: 'ALL', ExclusiveStartBackupArn })
  const next = page.LastEvaluatedBackupArn
  return [...page.BackupSummaries ?? [], ...next ? await listBackups(TableName, next) : []]
}

/** @param {{ table: TableDescription, restore: StartRestore }} props */
function BackupList({ table, restore }) {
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
    shownTime(backup.BackupCreationDateTime),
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
      <p>This permanently deletes the backup of ${shownTime(backup.BackupCreationDateTime)}.</p>
    <//>`,
  ])
  const failure = created && outcome.value === 'DELETED'
    && new Error(`The backup failed or was deleted. To see why, run: dyna backup show ${created.split('/').pop()}`)
  return html`<section><h2>Backups</h2><${Pending} answer=${answer} /><${Problem} error=${failure} />
    <${DialogButton} look="primary" title="Create backup" verb="Create" act=${create}
      needs=${['dynamodb:CreateBackup', TableName]}>
      <${Field} label="Backup name" name="BackupName" required />
    <//>
    ${rows && html`<${Grid} label="Backups" rows=${rows} empty="This table has no backups."
      head=${['Name', `Time (${ZONE})`, 'Type', 'Status', 'Size', 'Restore', 'Delete']} />`}
  </section>`
}

/** DynamoDB has no state for a failed restore: the new table is deleted. @param {{ name: string }} props */
function Restore({ name }) {
  const answer = useAnswer(() => describeTable(name).catch((error) => {
    if (error.name !== 'ResourceNotFoundException') throw error
    return { TableStatus: 'DELETING', ItemCount: 0 }
  }), [], 1000)
  const { TableStatus = 'CREATING', ItemCount = 0 } = answer.value ?? {}
  if (TableStatus === 'DELETING') {
    const message = `The restore into ${name} failed, or the table was deleted. To see why, run: dyna backup status`
    return html`<${Problem} error=${new Error(message)} />`
  }
  return html`<${Problem} error=${answer.error} /><p class="notice" role="status">
    ${TableStatus === 'CREATING'
      ? html`<${Waiting} />${` Restoring into ${name}: ${countOf(ItemCount, 'item')} so far.`}`
      : html`${'The restore is complete: '}<a href="#/tables/${name}">${name}</a>`}
  </p>`
}

/** @param {TabProps} props */
export function Backups({ table }) {
  const [targets, setTargets] = useState(/** @type {string[]} */ ([]))
  /** @type {StartRestore} */
  async function restore(operation, TargetTableName, request) {
    await dynamo(operation, { TargetTableName, ...request })
    setTargets((before) => [...before.filter((name) => name !== TargetTableName), TargetTableName])
  }
  return html`${targets.map((name) => html`<${Restore} key=${name} name=${name} />`)}
    <${Recovery} TableName=${table.TableName} restore=${restore} />
    <${BackupList} table=${table} restore=${restore} />`
}
