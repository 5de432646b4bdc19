module.exports = {
  tables: [{
    TableName: 'users', BillingMode: 'PAY_PER_REQUEST', KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }], Items: [{ id: 'seeded' }],
  }],
}
