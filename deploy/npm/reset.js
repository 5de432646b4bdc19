// Resets a database. Jest's workers need this without having started the server.
const { request } = require('node:http')
const { text } = require('node:stream/consumers')

/** @type {(endpoint: string, keepTables: boolean) => Promise<void>} */
exports.reset = async (endpoint, keepTables) => {
  /** @type {import('node:http').IncomingMessage} */
  const response = await new Promise((resolve, reject) => {
    request(`${endpoint}/reset${keepTables ? '?keep=tables' : ''}`, { method: 'POST', agent: false }, resolve)
      .on('error', reject).end()
  })
  const body = await text(response)
  if (response.statusCode !== 200) throw new Error(body.trim())
}
