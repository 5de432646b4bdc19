// Starts a server for each Jest worker. They end with Jest's main process, so watch mode reuses them.
const { start } = require('../index.js')
const { readConfig } = require('./config.js')

/** @type {(jest: { maxWorkers: number }, project: { rootDir: string }) => Promise<void>} */
module.exports = async ({ maxWorkers }, { rootDir }) => {
  if (JSON.parse(process.env.DYNACLUSTER_JEST ?? '{}').owner === process.pid) return
  const { options, resetsEachTest } = await readConfig(rootDir)
  const first = await start(options) // a wrong seed is reported once
  const others = await Promise.all(Array.from({ length: maxWorkers - 1 }, () => start(options)))
  const workers = [first, ...others].map((database) => database.env)
  process.env.DYNACLUSTER_JEST = JSON.stringify({ owner: process.pid, workers, resetsEachTest })
}
