module.exports = { preset: 'dynacluster', testRegex: 'spec.cjs$', maxWorkers: 2, testTimeout: 60_000 }
