// The policy check: how the server would decide a request, and which statements apply.
import { html, useState } from './library.js'
import { useRecords } from './access-parts.js'
import { cluster } from './api.js'
import { Choice, Field, Form, Submit, Suggestions } from './forms.js'
import { useAnswer } from './hooks.js'
import { Grid, wrapped } from './parts.js'
import { listTables } from './schema.js'

const COMMON_ACTIONS = [
  'GetItem', 'Query', 'Scan', 'PutItem', 'UpdateItem', 'DeleteItem', 'BatchGetItem', 'BatchWriteItem', 'PartiQLSelect',
  'CreateTable', 'DescribeTable', 'UpdateTable', 'DeleteTable',
].map((name) => `dynamodb:${name}`)

/** @param {string} text */
const parseContext = (text) => text.split(/\r?\n/).filter((line) => line.trim()).map((line) => {
  const [key, ...rest] = line.split('=')
  if (rest.length === 0) throw new Error(`The condition key ${line} has no value. Write each line as KEY=VALUE.`)
  return { key: key.trim(), value: rest.join('=').trim() }
})

/** @param {ClusterResponses['CheckAccess']} result */
const Verdict = ({ allowed, summary, statements, context }) => html`
  <p class="notice ${allowed ? 'good' : 'bad'}" role="status">
    <strong>${allowed ? 'Allowed.' : 'Denied.'}</strong> ${summary}
  </p>
  <${Grid} label="Statements" head=${['Statement', 'Effect', 'Result']} empty="No statement has this action."
    rows=${statements.map((one) =>
      [wrapped(`${one.statement} of ${one.policy}`), one.effect, wrapped(one.mismatch || 'applies')])} />
  <${Grid} label="Context" head=${['Condition key', 'Given or assumed value']}
    rows=${context.map(({ key, value }) => [key, wrapped(value)])} />`

/** @param {{ query: Fields }} props */
export function PolicyCheck({ query }) {
  const [kind, setKind] = useState('USER')
  const [result, setResult] = useState(/** @type {ClusterResponses['CheckAccess']?} */ (null))
  const principals = useRecords(kind).value ?? [], tables = useAnswer(listTables, []).value ?? []
  /** @param {Fields} fields */
  async function check({ context, ...request }) {
    setResult(null)
    setResult(await cluster('CheckAccess', { ...request, kind: `ACCESS_KIND_${kind}`, context: parseContext(context) }))
  }
  return html`<section><${Form} act=${check}>
      <div class="row">
        <${Choice} label="Principal" options=${{ USER: 'User', ROLE: 'Role' }}
          onInput=${(event) => setKind(event.target.value)} />
        <${Field} label="Name" name="name" list="principals" defaultValue=${query.name} required />
        <${Field} label="Action" name="action" list="actions" placeholder="dynamodb:GetItem" required />
        <${Field} label="Resource" name="resource" list="tables" placeholder="table name, ARN or *" required />
      </div>
      <label><span>Condition keys (optional, one per line)</span>
        <textarea name="context" rows="2" spellcheck=${false} placeholder="dynamodb:LeadingKeys=C-1001" /></label>
      <div class="row">
        <${Submit} needs=${['dynacluster:CheckAccess', '*']}>Check<//>
        <span class="quiet">The request is not executed.</span>
      </div>
      <${Suggestions} id="principals" values=${principals.map((one) => one.name)} />
      <${Suggestions} id="actions" values=${COMMON_ACTIONS} /><${Suggestions} id="tables" values=${tables} />
    <//></section>
    ${result && html`<${Verdict} ...${result} />`}`
}
