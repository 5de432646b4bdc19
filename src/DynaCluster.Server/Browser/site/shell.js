// Commands for a POSIX shell.
import { session } from './api.js'

/** @param {string} text */
export const shellWord = (text) => /^[\w.:/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`

/**
 * Control characters are escaped, so that a terminal shows what it will run.
 * @type {(verb: string, request: object) => string}
 */
export function awsCommand(verb, request) {
  const json = JSON.stringify(request).replace(/[\x7f-\x9f\u2028-\u202e\u2066-\u2069]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)
  return `aws dynamodb ${verb} --endpoint-url ${shellWord(location.origin)} --region ${session.region} `
    + `--cli-input-json ${shellWord(json)}`
}
