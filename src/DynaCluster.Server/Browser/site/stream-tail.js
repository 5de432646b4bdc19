// Reads the latest records of a stream.
import { streams } from './api.js'

export const RECORDS_MAX = 100

/** @type {(arn: string, after?: string) => Promise<Shard[]>} */
async function listShards(StreamArn, ExclusiveStartShardId) {
  const { Shards, LastEvaluatedShardId: last } =
    (await streams('DescribeStream', { StreamArn, ExclusiveStartShardId })).StreamDescription
  return last ? [...Shards, ...await listShards(StreamArn, last)] : Shards
}

/** Follows a stream, a shard after its parent. */
export class Tail {
  /** By shard; null: read to its end. @type {Map<string, string | null>} */
  iterators = new Map()
  /** The newest first. @type {StreamRecord[]} */
  records = []
  total = 0
  hasGap = false
  /** @type {Promise<Tail> | undefined} */ #reading

  /** Starts now, or with the oldest record. @param {string} arn */
  constructor(arn, includesPast = false) {
    this.arn = arn
    this.includesPast = includesPast
  }

  /** Callers share a read that is under way, so that no record comes twice. */
  read() {
    this.#reading ??= this.#readShards().finally(() => { this.#reading = undefined })
    return this.#reading
  }

  async #readShards() {
    await this.#openShards()
    for (const [shard, ShardIterator] of this.iterators) {
      if (!ShardIterator) continue
      const page = await streams('GetRecords', { ShardIterator }).catch((error) => {
        if (/^(ExpiredIterator|TrimmedDataAccess)/.test(error.name)) [this.iterators, this.hasGap] = [new Map(), true]
        throw error
      })
      this.iterators.set(shard, page.NextShardIterator ?? null)
      this.total += page.Records.length
      this.records = [...page.Records.reverse(), ...this.records]
        .sort((one, other) => other.dynamodb.ApproximateCreationDateTime - one.dynamodb.ApproximateCreationDateTime)
        .slice(0, RECORDS_MAX)
    }
    return this
  }

  async #openShards() {
    const isFirst = this.iterators.size === 0 && (!this.includesPast || this.hasGap)
    const iterators = new Map(this.iterators)
    for (const { ShardId, ParentShardId = '', SequenceNumberRange } of await listShards(this.arn)) {
      if (iterators.has(ShardId) || (!isFirst && iterators.get(ParentShardId))) continue
      const request = { StreamArn: this.arn, ShardId, ShardIteratorType: isFirst ? 'LATEST' : 'TRIM_HORIZON' }
      const isPast = isFirst && SequenceNumberRange.EndingSequenceNumber
      iterators.set(ShardId, isPast ? null : (await streams('GetShardIterator', request)).ShardIterator)
    }
    this.iterators = iterators
  }
}
