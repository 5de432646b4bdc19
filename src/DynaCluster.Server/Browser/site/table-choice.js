// Limits a page to one table, whose name is kept in the URL.
import { html } from './library.js'
import { Choice, bindTo } from './forms.js'
import { useAnswer } from './hooks.js'
import { navigate } from './route.js'
import { listTables } from './schema.js'

/** @param {{ query: Fields }} props */
export function TableChoice({ query }) {
  const names = useAnswer(listTables, [], 15_000)
  const options = new Map([['', 'All tables']])
  // A chosen table that was deleted stays in the list, next to the server's message.
  for (const name of [...names.value ?? [], query.table].filter(Boolean)) options.set(name, name)
  return html`<${Choice} label="Table" options=${options} ...${bindTo(query, navigate)('table')} />
    ${query.table && html`<span><a href="#/tables/${query.table}/capacity">Capacity and top keys</a></span>`}
    ${names.error && html`<span class="warn">The tables could not be listed.</span>`}`
}
