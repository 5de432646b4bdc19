// One table, with a tab for each side of it.
import { html } from './library.js'
import { dynamo } from './api.js'
import { useAnswer } from './hooks.js'
import { Links, Pending, countOf, size } from './parts.js'
import { describeKeys, keysOf } from './values.js'
import { Backups } from './backups.js'
import { Capacity } from './capacity.js'
import { Files } from './files.js'
import { Indexes } from './indexes.js'
import { Items } from './items.js'
import { Settings } from './settings.js'
import { Stream } from './stream.js'

const TABS = new Map([
  ['items', { title: 'Items', Tab: Items }],
  ['indexes', { title: 'Indexes', Tab: Indexes }],
  ['capacity', { title: 'Capacity', Tab: Capacity }],
  ['stream', { title: 'Stream', Tab: Stream }],
  ['files', { title: 'Import and export', Tab: Files }],
  ['backups', { title: 'Backups', Tab: Backups }],
  ['settings', { title: 'Settings', Tab: Settings }],
])

export function Table({ name, tab }) {
  const answer = useAnswer(() => dynamo('DescribeTable', { TableName: name }), [name], 2000)
  const table = answer.value?.Table
  if (!table) return html`<h1>${name}</h1><${Pending} answer=${answer} />`
  const facts = [
    table.TableStatus, describeKeys(keysOf(table)), countOf(table.ItemCount, 'item'), size(table.TableSizeBytes),
    ...(table.Replicas ?? []).map((replica) => `replica in ${replica.RegionName}`),
  ]
  return html`<h1>${name}</h1><${Pending} answer=${answer} />
    <div class="quiet">${facts.join(' · ')}</div>
    <${Links} label="Table" base="#/tables/${name}/" pages=${TABS} current=${tab} />
    ${table.TableStatus === 'CREATING' && tab !== 'settings'
      ? html`<p>The table is being created or loaded with data.</p>`
      : html`<${TABS.get(tab)?.Tab ?? Items} key=${table.TableId} table=${table} reload=${answer.reload} />`}`
}
