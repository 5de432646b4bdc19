// The quorum and the lag of a strongly consistent table.
import { test } from 'node:test'
import { HANDS, visit } from './visitor.mjs'
import { Server, dyna, startLab } from './servers.mjs'

await startLab('--regions', '3', '--zones', '1', '--strong', '--port', '15430')
const server = new Server('http://127.0.0.1:15431')
await server.table('stock', { id: 'S' })
await server.call('UpdateTable', {
  TableName: 'stock',
  MultiRegionConsistency: 'STRONG',
  ReplicaUpdates: [{ Create: { RegionName: 'eu-west-1' } }],
  GlobalTableWitnessUpdates: [{ Create: { RegionName: 'ap-south-1' } }],
})

test('the overview shows the quorum and the lag, and follows a failure', async (t) => {
  const user = await visit(t, server.endpoint, HANDS[0])
  await user.follow('Overview')
  await user.sees(/^strong$/)
  await user.sees('yes, 3 of 3 regions')
  await user.sees(/eu-west-1: \d/)
  await dyna('lab', 'kill', 'n3', '--region', 'stretch-1')
  await user.sees('yes, 2 of 3 regions')
  await user.looks('strong')
})
