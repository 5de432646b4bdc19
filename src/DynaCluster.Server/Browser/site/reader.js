// Reads the pages of a Scan, a Query or a SELECT until enough items have matched.
import { useLayoutEffect, useMemo, useState } from './library.js'
import { sleep } from './api.js'
import { count, size } from './text.js'

const LIMIT_MAX = 5000, LIMIT_GROWTH = 4
const ITEMS_MAX = 200_000, CHARACTERS_MAX = 128e6
const THROTTLED = /^(ProvisionedThroughputExceeded|Throttling|RequestLimitExceeded)/
const THROTTLE_RETRIES = 7

/**
 * `request` has the members that all three operations share.
 * @typedef {(request: object, last?: ItemPage) => Promise<ItemPage>} ReadPage
 */

export class Reader {
  /** @type {Item[]} */ items = []
  /** The attributes of those items. @type {Set<string>} */ names = new Set()
  /** @type {unknown} */ error
  /** Stays 0 for PartiQL, whose responses do not have this count. */
  scanned = 0
  units = 0
  isDone = false
  isThrottled = false
  #wanted = 0
  #limitMin = 0
  #characters = 0
  /** @type {ItemPage | undefined} */ #last
  /** @type {Promise<void> | undefined} */ #running
  #readPage
  #changed

  /**
   * @param {ReadPage} readPage
   * @param {() => void} changed
   */
  constructor(readPage, changed) {
    this.#readPage = readPage
    this.#changed = changed
  }

  get isReading() { return !this.isDone && this.items.length < this.#wanted }

  /** Reads until there are `wanted` items in total. It reports a failure in `error`. @param {number} wanted */
  async read(wanted) {
    this.#wanted = wanted
    this.error = undefined
    this.#changed()
    if (this.isReading) this.#running ??= this.#run()
    await this.#running
  }

  stop() { this.read(0) }

  /**
   * Shows the user's own changes without reading again.
   * @param {Item[]} rows
   * @param {Item} [replacement]
   */
  replace(rows, replacement) {
    const old = new Set(rows)
    this.items = this.items.flatMap((item) => !old.has(item) ? [item] : replacement ? [replacement] : [])
    for (const name of Object.keys(replacement ?? {})) this.names.add(name)
    this.#changed()
  }

  async #run() {
    for (let retries = 0; this.isReading; this.#changed()) {
      try {
        await this.#readNext()
        retries = 0
        this.isThrottled = false
      } catch (error) {
        this.isThrottled = error instanceof Error && THROTTLED.test(error.name) && retries < THROTTLE_RETRIES
        if (this.isThrottled) await sleep(100 * 2 ** retries++)
        else [this.error, this.#wanted] = [error, 0]
      }
    }
    this.#wanted = 0
    this.#running = undefined
  }

  async #readNext() {
    if (this.items.length >= ITEMS_MAX || this.#characters >= CHARACTERS_MAX) {
      throw new Error(`The console keeps at most ${count(ITEMS_MAX)} items or ${size(CHARACTERS_MAX)} of results. `
        + 'Narrow the search, or use dyna export.')
    }
    const Limit = Math.min(Math.max(this.#wanted - this.items.length, this.#limitMin), LIMIT_MAX)
    const page = await this.#readPage({ Limit, ReturnConsumedCapacity: 'TOTAL' }, this.#last)
    this.#last = page
    this.#limitMin = page.Items.length < Limit ? Limit * LIMIT_GROWTH : 0 // rare matches need larger requests
    this.#characters += JSON.stringify(page.Items).length
    this.items = this.items.concat(page.Items)
    for (const name of page.Items.flatMap(Object.keys)) this.names.add(name)
    this.scanned += page.ScannedCount ?? 0
    this.units += page.ConsumedCapacity?.CapacityUnits ?? 0
    this.isDone = !page.LastEvaluatedKey && !page.NextToken
  }
}

/**
 * Starts over when `inputs` change, and stops with its component.
 * @param {ReadPage} readPage
 * @param {unknown[]} inputs
 */
export function useReader(readPage, inputs) {
  const [, setVersion] = useState(0)
  const reader = useMemo(() => new Reader(readPage, () => setVersion((version) => version + 1)), inputs)
  useLayoutEffect(() => () => reader.stop(), [reader])
  return reader
}
