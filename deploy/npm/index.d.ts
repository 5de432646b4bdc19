/// <reference lib="esnext.disposable" />

export interface StartOptions {
  /** Files or directories with the tables and items that the database has after the start and after each reset. */
  seed?: string | URL | (string | URL)[]
  /** Further tables, as CreateTable requests. Each may also have `Items`. */
  tables?: object[]
  /** The region in the ARNs of tables. Default: us-east-1. */
  region?: string
  /** Further options of the server, such as `['--strict-validation']`. */
  args?: string[]
}

/** The default export of dynacluster.config.js, for the Jest and Vitest presets. */
export interface PresetOptions extends StartOptions {
  /** Each test file starts with the seed. With 'test', the default, the items are also reset before each test. */
  reset?: 'test' | 'file'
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
  /** Deletes all backups, and with `keepTables` only the items of the tables. Applies the seed again. */
  reset(options: { keepTables?: boolean }): Promise<void>
  /** Deletes all tables and backups, and applies the seed again. */
  reset(): Promise<void>
  /** Stops the server and deletes its data. This also happens when the process ends or is killed. */
  stop(): Promise<void>
}

/** Starts a temporary database on a free port. */
export function start(options?: StartOptions): Promise<Database>
