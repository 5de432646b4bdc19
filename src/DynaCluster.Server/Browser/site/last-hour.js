// The last hour's graphs, for the cluster or for one table.
import { html } from './library.js'
import { CapacityState, Consumption, useCapacity } from './consumption.js'
import { NodeGraphs, RangeChoice, spanOf } from './node-graphs.js'
import { TableChoice } from './table-choice.js'

/** @param {{ query: Fields }} props */
function TableGraphs({ query }) {
  const answer = useCapacity(query.table), status = answer.value
  return html`<${CapacityState} answer=${answer} />
    ${status?.resources.map((resource) => html`<div key=${resource.resource} class=${answer.error ? 'stale' : ''}>
      <h2>${resource.index ? `Index ${resource.index}` : `Table ${resource.table}`}</h2>
      <${Consumption} resource=${resource} nowMs=${status.nowMs} span=${spanOf(query)} />
    </div>`)}`
}

/** @param {PageProps} props */
export const LastHour = ({ query }) => html`
  <div class="row"><${RangeChoice} query=${query} /><${TableChoice} query=${query} /></div>
  <${query.table ? TableGraphs : NodeGraphs} key=${query.table} query=${query} />`
