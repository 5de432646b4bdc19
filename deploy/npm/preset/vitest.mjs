// setupFiles: ['dynacluster/vitest'] gives each Vitest worker a database of its own, which ends with the worker.
// @ts-expect-error Vitest belongs to the project under test
import { beforeEach } from 'vitest'
import { start } from '../index.js'
import { reset } from '../reset.js'
import { readConfig } from './config.js'
import { useEnvironment } from './environment.js'

// A worker may run this file again for each test file. The VM pools then give it new globals, but the same process.
const key = Symbol.for('dynacluster.database')
const worker = /** @type {Record<symbol, import('../index.d.ts').Database | undefined>} */ (
  /** @type {unknown} */ (process))
const { options, resetsEachTest } = await readConfig(process.cwd())
if (worker[key]) await reset(worker[key].endpoint, false)
worker[key] ??= await start(options)
const { endpoint, env } = worker[key]
useEnvironment(env)
if (resetsEachTest) beforeEach(() => reset(endpoint, true))
