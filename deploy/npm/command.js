// Runs a native program for npx, with this process's arguments, signals and exit code.
const { spawn } = require('node:child_process')
const { fstatSync, readFileSync } = require('node:fs')
const { constants } = require('node:os')
const { isatty } = require('node:tty')
const { explain, findProgram } = require('./programs.js')

/** The parent, and its parent if it is a shell. It changes when either of them exits. */
function ancestry() {
  try {
    return `${process.ppid} ${readFileSync(`/proc/${process.ppid}/stat`, 'utf8').match(/ \(\w*sh\) \w (\d+)/)?.[1]}`
  } catch {
    return `${process.ppid}`
  }
}

/** A package script that does more than run the server may start it in the background on purpose. */
const endsWithNpm = () => process.env.npm_lifecycle_event === 'npx'
  || /^(\w+=\S* +)*dynacluster( [^&]*)?$/.test(process.env.npm_lifecycle_script ?? '')

/** npm starts this script through a shell, which passes on no signal. @type {(stop: () => void) => void} */
function watchNpm(stop) {
  const first = ancestry()
  const timer = setInterval(() => {
    if (ancestry() === first) return
    clearInterval(timer)
    stop()
  }, 200)
}

/** @type {(name: string) => void} */
function launch(name) {
  // An ephemeral server stops when its input pipe closes, which also happens if this process is killed.
  const input = name === 'dynacluster' ? 'pipe' : 'inherit'
  const child = spawn(findProgram(name), process.argv.slice(2), { stdio: [input, 'inherit', 'inherit'] })
  if (child.stdin && (fstatSync(0).isFIFO() || fstatSync(0).isSocket())) process.stdin.pipe(child.stdin)
  let isStopping = false // a second signal would cut the server's shutdown short
  const stop = () => { isStopping = child.kill('SIGTERM') }
  process.on('SIGTERM', stop)
  process.on('SIGHUP', () => child.kill('SIGHUP'))
  process.on('SIGINT', () => { isStopping = isatty(0) || child.kill('SIGINT') }) // a terminal signals the child too
  if (endsWithNpm()) watchNpm(() => isStopping || stop())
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
