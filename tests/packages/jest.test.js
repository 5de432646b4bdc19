const { start } = require('dynacluster')
const { storeAndQuery } = require('./orders.cjs')

let db
beforeAll(async () => { db = await start() })
beforeEach(() => db.reset())
afterAll(() => db.stop())

test.each([1, 2])('test %i creates the same table', async () => {
  expect(await storeAndQuery(db.clientConfig)).toBe('7')
})

test('a reset works with fake timers', async () => {
  jest.useFakeTimers()
  await expect(db.reset()).resolves.toBeUndefined()
  jest.useRealTimers()
})
