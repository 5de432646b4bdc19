// The cluster's records of restores, rewinds and deleted tables.
import { cluster } from './api.js'
import { denialOf } from './permissions.js'

const AFTER_ALL_TIMES = '-1' // ids are ordered as unsigned numbers
const JOBS_MAX = 20
const DAY_MS = 86_400_000

/** Newest first. Without a table, those of all tables. @type {(kind: string, table?: string) => Promise<Job[]>} */
export const latestJobs = async (kind, tableName) => (await cluster('ListJobs', {
  id: { kind, createdAtMs: AFTER_ALL_TIMES }, tableName, limit: JOBS_MAX, isDescending: true,
})).jobs

/** The times to which a deleted table can be restored, or null if it has no history. @param {string} systemBackupArn */
export async function historyOf(systemBackupArn) {
  if (await denialOf(['dynacluster:ListJobs'])) return null
  const [createdAtMs, number] = systemBackupArn.slice(systemBackupArn.lastIndexOf('/') + 1).split('-')
  const id = { kind: 'JOB_KIND_BACKUP', createdAtMs: Number(createdAtMs), number: Number.parseInt(number, 16) }
  const [job] = (await cluster('ListJobs', { id })).jobs
  if (!job?.backup?.keepsHistory) return null
  /** @param {Int64} hybridTime */
  const msOf = (hybridTime) => Number(BigInt(hybridTime) >> 16n)
  const { recoveryWindow, recoveryPeriodDays } = job.table
  const earliestMs = Math.max(msOf(recoveryWindow?.since ?? job.time) + 1, Date.now() - recoveryPeriodDays * DAY_MS)
  return earliestMs <= msOf(job.time) ? { id, earliestMs, latestMs: msOf(job.time) } : null
}

/** The name that dyna uses. @param {Job} job */
export const jobName = ({ id }) => `${id.createdAtMs.padStart(14, '0')}-${id.number.toString(16).padStart(8, '0')}`

/** @type {(job: Job) => 'running' | 'completed' | 'failed'} */
export const stateOf = ({ phase }) => phase === 'JOB_PHASE_COMPLETED' ? 'completed'
  : ['JOB_PHASE_CLEANING', 'JOB_PHASE_FAILED'].includes(phase) ? 'failed' : 'running'
