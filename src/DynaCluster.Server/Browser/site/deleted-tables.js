// The deleted tables that still have backups, and their restoration.
import { html, useRef, useState } from './library.js'
import { isDenial } from './api.js'
import { Dialog } from './dialog.js'
import { Button, Choice, Field } from './forms.js'
import { useAnswer } from './hooks.js'
import { historyOf } from './jobs.js'
import { ZONE, localTime } from './local-time.js'
import { Grid, Waiting, wrapped } from './parts.js'
import { denialOf } from './permissions.js'
import { NOT_RESTORED, listBackups, useRestores } from './restores.js'
import { describeTable, listTables } from './schema.js'
import { dateTime, size } from './text.js'

/** @import { StartRestore } from './restores.js' */
/** @typedef {{ name: string, isNameTaken: boolean, backups: BackupSummary[] }} Deleted The newest backup is first. */

const POLL_MS = 10_000
const EARLIER = 'earlier'

/** @param {BackupSummary} backup */
const isSystem = (backup) => backup.BackupType === 'SYSTEM'
/** @param {BackupSummary} backup */
const isAvailable = (backup) => backup.BackupStatus === 'AVAILABLE'
/** @param {BackupSummary} backup */
const timeOf = (backup) => dateTime(backup.BackupCreationDateTime * 1000)

/**
 * A new table may have the name of a deleted one, so the ids decide. Each table is described only once: `replaced`
 * remembers whether the id of a backup's table differs from that of the table with its name.
 * @type {(replaced: Map<string, boolean>) => Promise<Deleted[]>}
 */
async function listDeleted(replaced) {
  if (await denialOf(['dynamodb:ListBackups'])) return []
  const all = (await listBackups()).sort((a, b) => b.BackupCreationDateTime - a.BackupCreationDateTime)
  const names = new Set(all.length > 0 ? await listTables() : [])
  const deleted = []
  for (const [id, backups] of Map.groupBy(all, (backup) => backup.TableId)) {
    const name = backups[0].TableName, isNameTaken = names.has(name)
    if (!isNameTaken || backups.some(isSystem)) replaced.set(id, true)
    if (!replaced.has(id)) replaced.set(id, await describeTable(name).then((now) => now.TableId !== id, () => false))
    if (replaced.get(id)) deleted.push({ name, isNameTaken, backups })
  }
  return deleted
}

/** @param {{ table: Deleted, restore: StartRestore, close: () => void }} props */
function RestoreDialog({ table: { name, isNameTaken, backups }, restore, close }) {
  const available = backups.filter(isAvailable)
  const [chosen, setChosen] = useState(available[0].BackupArn)
  const options = new Map(available.map((backup) => [
    backup.BackupArn, `${timeOf(backup)}: ${isSystem(backup) ? 'the state at deletion' : backup.BackupName}`,
  ]))
  const system = available.find(isSystem)
  const history = useAnswer(async () => system && historyOf(system.BackupArn), []).value
  if (history) options.set(EARLIER, 'An earlier time')
  const isEarlier = chosen === EARLIER
  /** @param {Fields} fields */
  const act = ({ target, time }) => isEarlier
    ? restore('BeginRestore', target, { tableName: name, deleted: history?.id, timeMs: new Date(time).getTime() })
    : restore('RestoreTableFromBackup', target, { BackupArn: chosen })
  return html`<${Dialog} title="Restore ${name}" verb="Restore" ...${{ act, close }}
    needs=${isEarlier ? ['dynacluster:BeginRestore', name] : ['dynamodb:RestoreTableFromBackup', chosen]}>
    <div class="row">
      <${Choice} label="Backup" options=${options} value=${chosen}
        onChange=${({ target }) => setChosen(target.value)} />
      <${Field} label="Table name" name="target" defaultValue=${isNameTaken ? `${name}-restored` : name} required />
    </div>
    ${isEarlier && history && html`<${Field} label="Time (${ZONE})" name="time" type="datetime-local" step="1" required
      min=${localTime(history.earliestMs + 999)} max=${localTime(history.latestMs)}
      defaultValue=${localTime(history.latestMs)} />
      <p>${`The history reaches from ${dateTime(history.earliestMs)} to ${dateTime(history.latestMs)}.`}</p>`}
    ${isNameTaken && html`<p>${`Another table is now named ${name}, so the restored one needs a different name.`}</p>`}
    ${!isEarlier && chosen !== system?.BackupArn
      && html`<p class="notice warn">This backup lacks the writes that were made after it.</p>`}
    <p>${NOT_RESTORED}</p>
  <//>`
}

/** @type {(table: Deleted, choose: () => void) => View[]} */
function rowOf({ name, isNameTaken, backups }, choose) {
  const system = backups.find(isSystem), newest = backups.find(isAvailable)
  const expiry = newest?.BackupExpiryDateTime
  return [
    wrapped([name, isNameTaken && html`<span class="quiet"> (the name is in use again)</span>`]),
    system ? timeOf(system) : 'unknown',
    system && !isAvailable(system) ? html`<${Waiting} /> being made` : timeOf(newest ?? backups[0]),
    newest ? size(newest.BackupSizeBytes ?? 0) : '–',
    expiry ? dateTime(expiry * 1000) : newest ? 'never' : '–',
    backups.length,
    newest && html`<${Button} class="link" aria-label="Restore ${name}" onClick=${choose}
      needs=${{ any: backups.map((backup) => ['dynamodb:RestoreTableFromBackup', backup.BackupArn]) }}>Restore<//>`,
  ]
}

export function DeletedTables() {
  const replaced = useRef(new Map())
  const answer = useAnswer(() => listDeleted(replaced.current), [], POLL_MS)
  const [chosen, setChosen] = useState(/** @type {Deleted?} */ (null))
  const { restore, progress } = useRestores()
  const { value: tables = [], error } = answer
  /** @type {StartRestore} */
  const start = (...request) => restore(...request).then(answer.reload)
  return html`
    ${error && !isDenial(error) && html`<p class="warn">The deleted tables could not be listed: ${error.message}</p>`}
    ${progress}
    ${tables.length > 0 && html`<section aria-label="Deleted tables"><h2>Deleted tables</h2>
      <p class="quiet">These tables can be restored from their backups. If a table has point-in-time recovery, its
        ${' '}deletion makes a system backup, which is kept for 35 days, and keeps its history for its recovery
        ${' '}period.</p>
      <${Grid} label="Backups of deleted tables" rows=${tables.map((table) => rowOf(table, () => setChosen(table)))}
        head=${['Name', 'Deleted', 'Latest backup', 'Size', 'Expires', 'All backups', 'Action']} />
    </section>`}
    ${chosen && html`<${RestoreDialog} table=${chosen} restore=${start} close=${() => setChosen(null)} />`}`
}
