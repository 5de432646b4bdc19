// Resets this worker's database before each test file, and its items before each test.
const { reset } = require('../reset.js')

const { beforeAll, beforeEach } = /** @type {Record<string, (hook: () => Promise<void>) => void>} */ (
  /** @type {unknown} */ (globalThis))
const endpoint = `${process.env.AWS_ENDPOINT_URL_DYNAMODB}`

beforeAll(() => reset(endpoint, false))
if (JSON.parse(`${process.env.DYNACLUSTER_JEST}`).resetsEachTest) beforeEach(() => reset(endpoint, true))
