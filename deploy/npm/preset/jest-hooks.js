// Resets this worker's database before each test file, and its items before each test.
// @ts-expect-error Jest supplies this module, also with injectGlobals: false
const { beforeAll, beforeEach } = require('@jest/globals')
const { reset } = require('../reset.js')

const endpoint = `${process.env.AWS_ENDPOINT_URL_DYNAMODB}`

beforeAll(() => reset(endpoint, false))
if (JSON.parse(`${process.env.DYNACLUSTER_JEST}`).resetsEachTest) beforeEach(() => reset(endpoint, true))
