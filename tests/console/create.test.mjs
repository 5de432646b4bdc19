// The sample of an empty database, and the form that creates a table.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HANDS, visit } from './visitor.mjs'
import { Server } from './servers.mjs'

const server = await Server.start()

for (const hand of HANDS) {
  test(`${hand}: an empty database loads the sample`, async (t) => {
    const user = await visit(t, (await Server.start()).endpoint, hand)
    await user.sees('No tables yet')
    await user.looks('empty')
    await user.press('Load sample data')
    await user.sees('120 items')
    await user.type('Value of customer', 'C-1001')
    await user.press('Add filter')
    await user.type('Attribute of filter 1', 'address.city')
    await user.type('Value of filter 1', 'Lisbon')
    await user.press('Search')
    await user.sees('Page 1: 10 items')
    await user.unfold('Columns')
    await user.tick('lines')
    await user.unfold('Columns')
    await user.looks('sample')
    await user.press('Edit C-1001, 1')
    await user.press('Edit as JSON')
    await user.sees('"city": "Lisbon"')
    await user.looks('sample-editor')
  })

  test(`${hand}: one form sets indexes, projections, capacity, stream, TTL and recovery`, async (t) => {
    const TableName = `whole-${hand}`
    const user = await visit(t, server.endpoint, hand)
    await user.press('Create table')
    await user.type('Table name', TableName)
    await user.type('Partition key', 'pk')
    await user.type('Sort key', 'sk')
    await user.choose('Capacity', 'Provisioned')
    await user.type('Read units', '11')
    await user.choose('Stream', 'NEW_IMAGE')
    await user.type('TTL attribute', 'expires')
    await user.tick('Point-in-time recovery')
    await user.type('Recovery period in days', '7')
    await user.press('Add LSI')
    await user.type('Index name', 'by-day')
    await user.type('Sort key', 'day')
    await user.choose('Type of the sort key', 'Number')
    await user.choose('Projection', 'KEYS_ONLY')
    await user.press('Add GSI')
    await user.type('Index name', 'days')
    await user.type('Partition key', 'day')
    await user.choose('Projection', 'INCLUDE')
    await user.type('Included attributes', 'a, b')
    await user.type('Write units', '13')
    await user.press('Create')
    await user.sees('day has two types.')
    await user.looks('create-indexes')
    await user.choose('Type of the partition key', 'Number')
    await user.confirm('Create')

    const { Table } = await server.call('DescribeTable', { TableName })
    const [local] = Table.LocalSecondaryIndexes, [global] = Table.GlobalSecondaryIndexes
    assert.equal(Table.ProvisionedThroughput.ReadCapacityUnits, 11)
    assert.equal(Table.StreamSpecification.StreamViewType, 'NEW_IMAGE')
    assert.deepEqual(local.KeySchema.map((key) => key.AttributeName), ['pk', 'day'])
    assert.deepEqual(local.Projection, { ProjectionType: 'KEYS_ONLY' })
    assert.deepEqual(global.Projection.NonKeyAttributes.sort(), ['a', 'b'])
    assert.equal(global.ProvisionedThroughput.WriteCapacityUnits, 13)
    const { TimeToLiveDescription } = await server.call('DescribeTimeToLive', { TableName })
    assert.equal(TimeToLiveDescription.AttributeName, 'expires')
    await user.follow('Backups')
    await user.sees('with a period of 7 days')
  })
}
