// preset: 'dynacluster' gives each Jest worker a database of its own.
module.exports = {
  globalSetup: require.resolve('./preset/jest-start.js'),
  setupFiles: [require.resolve('./preset/jest-env.js')],
  setupFilesAfterEnv: [require.resolve('./preset/jest-hooks.js')],
}
