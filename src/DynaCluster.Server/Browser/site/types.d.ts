/** DynamoDB JSON: one member, named for the type. Numbers are text from end to end. */
type Value = Record<string, any>
type Item = Record<string, Value>
type KeyAttribute = { name: string, type: string, isSort: boolean }
type AccessKey = { id: string, secret: CryptoKey, token?: string }
