require('./isolation.cjs')(globalThis)
