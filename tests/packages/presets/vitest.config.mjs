export default { test: { globals: true, setupFiles: ['dynacluster/vitest'], maxWorkers: 2, testTimeout: 60_000 } }
