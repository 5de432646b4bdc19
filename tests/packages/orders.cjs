// The work of each test runner's test: it creates a table, writes and queries.
const { DynamoDB } = require('@aws-sdk/client-dynamodb')

exports.storeAndQuery = async (config) => {
  const client = new DynamoDB(config), TableName = 'orders'
  await client.createTable({
    TableName, BillingMode: 'PAY_PER_REQUEST', KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
  })
  await client.putItem({ TableName, Item: { id: { S: 'a' }, total: { N: '7' } } })
  const { Items } = await client.query(
    { TableName, KeyConditionExpression: 'id = :id', ExpressionAttributeValues: { ':id': { S: 'a' } } })
  client.destroy()
  return Items[0].total.N
}
