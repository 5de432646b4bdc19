// Lists backups, starts restores and shows their progress.
import { html, useState } from './library.js'
import { cluster, dynamo } from './api.js'
import { useAnswer } from './hooks.js'
import { latestJobs } from './jobs.js'
import { Problem, Waiting } from './parts.js'
import { denialOf } from './permissions.js'
import { describeTable } from './schema.js'
import { countOf } from './text.js'

/**
 * For BeginRestore, the request is its source.
 * @typedef {(kind: RestoreOperation | 'BeginRestore', target: string, request: object) => Promise<void>} StartRestore
 */

export const NOT_RESTORED = 'The new table gets the items, indexes and capacity settings. '
  + 'It does not get the stream, TTL, tags, auto scaling, deletion protection or point-in-time recovery.'

/** Without a table, those of all tables. @type {(table?: string, after?: string) => Promise<BackupSummary[]>} */
export async function listBackups(TableName, ExclusiveStartBackupArn) {
  const page = await dynamo('ListBackups', { TableName, BackupType: 'ALL', ExclusiveStartBackupArn })
  const next = page.LastEvaluatedBackupArn
  return [...page.BackupSummaries ?? [], ...next ? await listBackups(TableName, next) : []]
}

/** @param {{ name: string }} props */
function Failure({ name }) {
  const jobs = useAnswer(
    async () => await denialOf(['dynacluster:ListJobs']) ? [] : latestJobs('JOB_KIND_RESTORE'), [], 5000)
  const reason = jobs.value?.find((job) => job.restore?.targetName === name)?.failureMessage
  return html`<${Problem} error=${new Error(reason ? `The restore into ${name} failed: ${reason}`
    : `The restore into ${name} failed, or the table was deleted. To see why, run: dyna backup status`)} />`
}

/** DynamoDB has no state for a failed restore: the new table is deleted. @param {{ name: string }} props */
function Restore({ name }) {
  const answer = useAnswer(() => describeTable(name).catch((error) => {
    if (error.name !== 'ResourceNotFoundException') throw error
    return { TableStatus: 'DELETING', ItemCount: 0 }
  }), [], 1000)
  const { TableStatus = 'CREATING', ItemCount = 0 } = answer.value ?? {}
  if (TableStatus === 'DELETING') return html`<${Failure} name=${name} />`
  return html`<${Problem} error=${answer.error} /><p class="notice" role="status">
    ${TableStatus === 'CREATING'
      ? html`<${Waiting} />${` Restoring into ${name}: ${countOf(ItemCount, 'item')} so far.`}`
      : html`${'The restore is complete: '}<a href="#/tables/${name}">${name}</a>`}
  </p>`
}

/** `progress` shows the restores that `restore` has started. */
export function useRestores() {
  const [targets, setTargets] = useState(/** @type {string[]} */ ([]))
  /** @type {StartRestore} */
  async function restore(operation, TargetTableName, request) {
    await (operation === 'BeginRestore' ? cluster(operation, { source: request, targetName: TargetTableName })
      : dynamo(operation, { TargetTableName, ...request }))
    setTargets((before) => [...before.filter((name) => name !== TargetTableName), TargetTableName])
  }
  return { restore, progress: targets.map((name) => html`<${Restore} key=${name} name=${name} />`) }
}
