// Reads dynacluster.config.js, the settings of the Jest and Vitest presets.
const { existsSync } = require('node:fs')
const { resolve } = require('node:path')
const { pathToFileURL } = require('node:url')

/** @import { PresetOptions, StartOptions } from '../index.d.ts' */

/** @type {(root: string) => Promise<{ options: StartOptions, resetsEachTest: boolean }>} */
exports.readConfig = async (root) => {
  const file = ['js', 'cjs', 'mjs'].map((suffix) => resolve(root, `dynacluster.config.${suffix}`)).find(existsSync)
  /** @type {PresetOptions | undefined} */
  const config = file ? (await import(pathToFileURL(file).href)).default : {}
  if (!config) throw new TypeError(`${file} must have a default export, such as { seed: 'template.yaml' }.`)
  const { reset = 'test', seed = [], ...others } = config
  if (reset !== 'test' && reset !== 'file') throw new TypeError(`In ${file}, reset must be 'test' or 'file'.`)
  return {
    options: { ...others, seed: [seed].flat().map((path) => typeof path === 'string' ? resolve(root, path) : path) },
    resetsEachTest: reset === 'test',
  }
}
