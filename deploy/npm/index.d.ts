/// <reference lib="esnext.disposable" />

export interface StartOptions {
  /** Files or directories with the tables and items that the database has after the start and after each reset. */
  seed?: string | URL | (string | URL)[]
  /** The region in the ARNs of tables. Default: us-east-1. */
  region?: string
  /** Further options of the server, such as `['--strict-validation']`. */
  args?: string[]
}

export interface Database extends AsyncDisposable {
  /** The URL of the DynamoDB API, such as http://127.0.0.1:41234. */
  readonly endpoint: string
  /** The argument for `new DynamoDBClient()` and `new DynamoDBStreamsClient()`. */
  readonly clientConfig: {
    endpoint: string, region: string, credentials: { accessKeyId: string, secretAccessKey: string },
  }
  /** The environment variables that point an AWS SDK at this database. */
  readonly env: Record<string, string>
  /** Deletes all tables and backups, and applies the seed again. */
  reset(): Promise<void>
  /** Stops the server and deletes its data. This also happens when the process ends or is killed. */
  stop(): Promise<void>
}

/** Starts a temporary database on a free port. */
export function start(options?: StartOptions): Promise<Database>
