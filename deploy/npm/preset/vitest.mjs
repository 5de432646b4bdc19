// setupFiles: ['dynacluster/vitest'] gives each Vitest worker a database of its own, which ends with the worker.
// @ts-expect-error Vitest belongs to the project under test
import { beforeEach } from 'vitest'
import { start } from '../index.js'
import { readConfig } from './config.js'

/** Without isolation, a worker runs this file again for each test file. */
const worker = /** @type {{ dynacluster?: import('../index.d.ts').Database }} */ (globalThis)
const { options, resetsEachTest } = await readConfig(process.cwd())
await worker.dynacluster?.reset()
worker.dynacluster ??= await start(options)
const database = worker.dynacluster
Object.assign(process.env, database.env)
if (resetsEachTest) beforeEach(() => database.reset({ keepTables: true }))
