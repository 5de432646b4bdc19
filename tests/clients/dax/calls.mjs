/** Tables, and calls of all ten operations, whose results must be the same over DAX and HTTP. */

const S = (text) => ({ S: text })
const N = (number) => ({ N: `${number}` })
const B = (...bytes) => ({ B: Buffer.from(bytes) })
const keySchema = (...names) => names.map((AttributeName, at) => ({ AttributeName, KeyType: at ? 'RANGE' : 'HASH' }))
const definitions = (types) => Object.entries(types).map(([AttributeName, AttributeType]) => ({ AttributeName, AttributeType }))

const keyTypes = ['S', 'N', 'B'].flatMap((partition) => ['', 'S', 'N', 'B'].map((sort) => partition + sort))
const samples = { S: S('ä€😀'), N: N('-12.5'), B: B(0, 255, 128) }
const numbers = [
  '0', '1', '-1', '0.001', '-0.5', '123.456', '-999999', '1000', '1E-130', '9.9E125', '-9.9E125', '-1E-130',
  '9007199254740993', '18446744073709551616', '-18446744073709551617', '12345678901234567890123456789012345678',
  '0.12345678901234567890123456789012345678', '1E61', '1E60', '1E-63', '1E-64',
]

export const tables = (prefix) => [
  {
    TableName: `${prefix}main`,
    AttributeDefinitions: definitions({ pk: 'S', sk: 'N', local: 'S', global: 'N' }),
    KeySchema: keySchema('pk', 'sk'),
    LocalSecondaryIndexes: [{ IndexName: 'local', KeySchema: keySchema('pk', 'local'), Projection: { ProjectionType: 'ALL' } }],
    GlobalSecondaryIndexes: [{ IndexName: 'global', KeySchema: keySchema('global'), Projection: { ProjectionType: 'KEYS_ONLY' } }],
  },
  ...keyTypes.map(([partition, sort]) => ({
    TableName: `${prefix}${partition}${sort ?? ''}`,
    AttributeDefinitions: definitions({ pk: partition, ...(sort && { sk: sort }) }),
    KeySchema: sort ? keySchema('pk', 'sk') : keySchema('pk'),
  })),
].map((table) => ({ ...table, BillingMode: 'PAY_PER_REQUEST' }))

const allTypes = {
  text: S('x'), empty: S(''), number: N(7), bytes: B(1, 2), yes: { BOOL: true }, none: { NULL: true },
  texts: { SS: ['a', 'b'] }, numbers: { NS: ['1', '2.5'] }, binaries: { BS: [Buffer.from([1]), Buffer.from([2])] },
  list: { L: [N(0), { M: { deep: S('y'), other: N(1) } }, S('two'), { L: [] }] }, map: { M: { a: { M: {} }, b: N(2) } },
}

const withValues = (values, more = {}) => ({ ExpressionAttributeValues: values, ...more })
const units = { ReturnConsumedCapacity: 'INDEXES' }
const metrics = { ReturnItemCollectionMetrics: 'SIZE' }

function singleItems(TableName) {
  const Key = { pk: S('a'), sk: N(1) }
  const get = (more) => ['getItem', { TableName, Key, ConsistentRead: true, ...more }]
  const update = (UpdateExpression, values, ReturnValues) =>
    ['updateItem', { TableName, Key, UpdateExpression, ReturnValues, ...(values && withValues(values)) }]
  const names = { ExpressionAttributeNames: { '#n': 'number' } }
  const condition = (ConditionExpression, values) =>
    ['updateItem', { TableName, Key, UpdateExpression: 'REMOVE absent', ConditionExpression, ...withValues(values, names) }]
  return [
    get(units),
    ['putItem', { TableName, Item: { ...Key, ...allTypes, local: S('l'), global: N(5) }, ...units, ...metrics }],
    get({ ReturnConsumedCapacity: 'TOTAL' }),
    get({ ProjectionExpression: '#l[2], #l[1].deep, #m.b, sk, absent, #l[9]', ExpressionAttributeNames: { '#l': 'list', '#m': 'map' } }),
    get({ ProjectionExpression: 'absent' }),
    get({ ProjectionExpression: 'a.b, a' }),
    update('SET c = :one, d = list_append(if_not_exists(d, :l), :l) ADD numbers :ns REMOVE yes DELETE texts :ss',
      { ':one': N(1), ':l': { L: [S('e')] }, ':ns': { NS: ['3'] }, ':ss': { SS: ['a'] } }, 'UPDATED_NEW'),
    update('SET c = c + :one, e = :one - c', { ':one': N(1) }, 'UPDATED_OLD'),
    update('SET c = :one', { ':one': N(1) }, 'ALL_NEW'),
    update('REMOVE d[0]', null, 'ALL_OLD'),
    update('SET pk = :one', { ':one': S('b') }),
    update('SET c = absent + :one', { ':one': N(1) }),
    condition('(#n = :a OR #n > :b) AND #n < :a', { ':a': N(7), ':b': N(9) }),
    condition('#n = :a OR #n > :b AND #n < :a', { ':a': N(7), ':b': N(9) }),
    condition('NOT (#n = :a AND #n = :b)', { ':a': N(7), ':b': N(9) }),
    condition('NOT #n = :a AND #n = :b', { ':a': N(7), ':b': N(9) }),
    condition('#n BETWEEN :a AND :b AND #n IN (:b, :a) AND #n <> :b AND #n >= :a AND #n <= :b', { ':a': N(7), ':b': N(9) }),
    condition('attribute_type(#n, :t) AND size(texts) = :one AND contains(texts, :b) AND begins_with(pk, :a)',
      { ':t': S('N'), ':one': N(1), ':b': S('b'), ':a': S('a') }),
    ['putItem', { TableName, Item: Key, ConditionExpression: 'attribute_not_exists(pk)' }],
    ['putItem', { TableName, Item: Key, ConditionExpression: 'attribute_exists(pk)', ReturnValues: 'ALL_OLD' }],
    ['putItem', { TableName, Item: { ...Key, large: S('x'.repeat(410_000)) } }],
    ['putItem', { TableName, Item: { ...Key, large: S('x'.repeat(400_000)) } }],
    get(),
    ['putItem', { TableName, Item: { ...Key, global: S('wrong type') } }],
    ['putItem', { TableName, Item: { ...Key, twice: { SS: ['a', 'a'] } } }],
    ['putItem', { TableName, Item: { ...Key, huge: N('1E126') } }],
    ['deleteItem', { TableName, Key, ReturnValues: 'ALL_OLD', ...units, ...metrics }],
    ['deleteItem', { TableName, Key, ReturnValues: 'ALL_OLD' }],
    ['getItem', { TableName: `${TableName}-absent`, Key }],
  ]
}

function ranges(TableName) {
  const Item = (number, at) => ({ pk: S('n'), sk: N(number), value: N(number), local: S(`l${at}`), global: N(at % 2) })
  const query = (more) => ['query', { TableName, ConsistentRead: true, KeyConditionExpression: 'pk = :p', ...withValues({ ':p': S('n') }), ...more }]
  return [
    ...numbers.map((number, at) => ['putItem', { TableName, Item: Item(number, at) }]),
    query(units),
    query({ Limit: 3, ScanIndexForward: false }),
    query({ Limit: 3, ExclusiveStartKey: { pk: S('n'), sk: N('-0.5') } }),
    query({ Select: 'COUNT' }),
    query({ ProjectionExpression: 'sk, absent', Limit: 2 }),
    query({ IndexName: 'local', Limit: 2, ...units }),
    query({ IndexName: 'local', Limit: 2, ExclusiveStartKey: { pk: S('n'), sk: N(1), local: S('l1') } }),
    query({ IndexName: 'absent' }),
    query({
      KeyConditionExpression: 'pk = :p AND sk BETWEEN :low AND :high', FilterExpression: '#g = :low',
      ...withValues({ ':p': S('n'), ':low': N(0), ':high': N(2000) }), ExpressionAttributeNames: { '#g': 'global' },
    }),
    ['query', { TableName, ConsistentRead: true, KeyConditions: { pk: { ComparisonOperator: 'EQ', AttributeValueList: [S('n')] } }, Limit: 1 }],
    ['scan', { TableName, ConsistentRead: true, Limit: 4, ...units }],
    ['scan', { TableName, ConsistentRead: true, FilterExpression: 'sk < :zero', ...withValues({ ':zero': N(0) }) }],
    ...[0, 1].map((Segment) => ['scan', { TableName, ConsistentRead: true, Segment, TotalSegments: 2, Select: 'COUNT' }]),
    ['scan', { TableName, IndexName: 'global', Select: 'ALL_ATTRIBUTES' }],
    ['scan', { TableName, Segment: 2, TotalSegments: 2 }],
    ['scan', { TableName, IndexName: 'global', Limit: 3 }, 'after the index has caught up'],
  ]
}

function severalItems(prefix) {
  const [main, other] = [`${prefix}main`, `${prefix}S`]
  const key = (sk) => ({ pk: S('b'), sk: N(sk) })
  const put = (sk) => ({ PutRequest: { Item: { ...key(sk), [`name${sk}`]: allTypes.map } } })
  const check = { TableName: main, Key: key(1), ConditionExpression: 'attribute_not_exists(pk)', ReturnValuesOnConditionCheckFailure: 'ALL_OLD' }
  const actions = [
    { Put: { TableName: other, Item: { pk: S('t'), v: N(1) } } },
    { Update: { TableName: main, Key: key(2), UpdateExpression: 'ADD c :one', ...withValues({ ':one': N(1) }) } },
    { Delete: { TableName: main, Key: key(3) } },
    { ConditionCheck: { ...check, ConditionExpression: 'attribute_exists(pk)' } },
  ]
  return [
    ['batchWriteItem', { RequestItems: { [main]: [put(1), put(2), put(3), { DeleteRequest: { Key: key(4) } }], [other]: [{ PutRequest: { Item: { pk: S('k') } } }] }, ...units, ...metrics }],
    ['batchWriteItem', { RequestItems: { [main]: [put(1), put(1)] } }],
    ['batchWriteItem', { RequestItems: { [main]: [...Array(26).keys()].map(put) } }],
    ['batchGetItem', { RequestItems: { [main]: { Keys: [key(1), key(9), key(2)], ConsistentRead: true }, [other]: { Keys: [{ pk: S('k') }], ConsistentRead: true, ProjectionExpression: 'pk' } }, ...units }],
    ['transactWriteItems', { TransactItems: actions, ClientRequestToken: `${prefix}token`, ...units, ...metrics }],
    ['transactWriteItems', { TransactItems: actions, ClientRequestToken: `${prefix}token`, ...units, ...metrics }],
    ['transactWriteItems', { TransactItems: actions.slice(1), ClientRequestToken: `${prefix}token` }],
    ['transactWriteItems', { TransactItems: [actions[0], { ConditionCheck: check }] }],
    ['transactGetItems', { TransactItems: [{ Get: { TableName: main, Key: key(2) } }, { Get: { TableName: main, Key: key(3) } }, { Get: { TableName: other, Key: { pk: S('t') }, ProjectionExpression: 'v' } }], ...units }],
  ]
}

export const calls = (prefix) => [
  ...singleItems(`${prefix}main`),
  ...ranges(`${prefix}main`),
  ...keyTypes.flatMap(([partition, sort]) => {
    const [TableName, Key] = [`${prefix}${partition}${sort ?? ''}`, { pk: samples[partition], ...(sort && { sk: samples[sort] }) }]
    return [
      ['putItem', { TableName, Item: { ...Key, v: N(1) } }],
      ['getItem', { TableName, Key, ConsistentRead: true }],
      ['scan', { TableName, Limit: 1, ConsistentRead: true }],
    ]
  }),
  ...severalItems(prefix),
]
