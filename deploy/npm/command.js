// Runs a native program for npx, with this process's arguments, signals and exit code.
const { spawn } = require('node:child_process')
const { fstatSync } = require('node:fs')
const { constants } = require('node:os')
const { isatty } = require('node:tty')
const { explain, findProgram } = require('./programs.js')

/** @type {(name: string) => void} */
function launch(name) {
  // An ephemeral server stops when its input pipe closes, which also happens if this process is killed.
  const input = name === 'dynacluster' ? 'pipe' : 'inherit'
  const child = spawn(findProgram(name), process.argv.slice(2), { stdio: [input, 'inherit', 'inherit'] })
  if (child.stdin && (fstatSync(0).isFIFO() || fstatSync(0).isSocket())) process.stdin.pipe(child.stdin)
  process.on('SIGTERM', () => child.kill('SIGTERM'))
  process.on('SIGINT', () => isatty(0) || child.kill('SIGINT')) // a terminal sends Ctrl+C to the child too
  child.on('error', (error) => fail(explain(error.message)))
  child.on('exit', (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code))
}

/** @type {(message: unknown) => never} */
function fail(message) {
  console.error(message)
  process.exit(1)
}

/** @type {(name: string) => void} */
exports.run = (name) => {
  try {
    launch(name)
  } catch (error) {
    fail(error instanceof Error ? error.message : error)
  }
}
