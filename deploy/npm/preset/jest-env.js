// Points the AWS SDK at this worker's database, before the test file and the code that it imports are loaded.
const { useEnvironment } = require('./environment.js')

const env = JSON.parse(process.env.DYNACLUSTER_JEST ?? '{}').workers?.[Number(process.env.JEST_WORKER_ID) - 1]
if (!env) {
  throw new Error("The preset's globalSetup has not run. If you have your own, make it call "
    + "require('dynacluster/jest-start') with its two arguments.")
}
useEnvironment(env)
