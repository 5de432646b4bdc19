// For Jest with injectGlobals: false.
require('./isolation.cjs')(require('@jest/globals'))
