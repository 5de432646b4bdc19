// Managed policies and their documents.
import { html, useState } from './library.js'
import { CHANGE_ACCESS, RecordList, recordChange, useChange, useRecords } from './access-parts.js'
import { DialogButton } from './dialog.js'
import { Field } from './forms.js'
import { Folded, Lazy } from './parts.js'
import { dateTime } from './text.js'

const TEMPLATE = JSON.stringify({
  Version: '2012-10-17',
  Statement: [
    { Effect: 'Allow', Action: ['dynamodb:GetItem', 'dynamodb:Query'], Resource: 'arn:aws:dynamodb:*:*:table/orders' },
  ],
}, null, 2)

const loadEditor = async () => (await import('./json-editor.js')).JsonEditor

/** @param {{ document: string }} props */
function DocumentField({ document }) {
  const [text, setText] = useState(document)
  return html`<${Lazy} load=${loadEditor} label="Policy document" text=${text} change=${setText} />
    <input type="hidden" name="document" value=${text} />`
}

export function Policies() {
  const policies = useRecords('POLICY')
  const { change, report } = useChange(policies.reload)
  /** @param {Fields} fields */
  const create = (fields) =>
    change('ChangeAccess', recordChange('CREATE', 'POLICY', fields), `Created the policy ${fields.name}.`)
  const rows = policies.value?.map(({ name, document, changedAtMs }) => {
    /** @param {Fields} fields */
    const update = (fields) =>
      change('ChangeAccess', recordChange('UPDATE', 'POLICY', { name, ...fields }), `Saved the policy ${name}.`)
    const remove = () =>
      change('ChangeAccess', recordChange('DELETE', 'POLICY', { name }), `Deleted the policy ${name}.`)
    const isBuiltIn = !Number(changedAtMs)
    return { text: name, cells: [
      html`<${Folded} key=${name} summary=${name} content=${() => html`<pre>${document}</pre>`} />`,
      isBuiltIn ? 'built in' : dateTime(changedAtMs),
      !isBuiltIn && html`<div key=${name} class="actions">
        <${DialogButton} look="link" text="Edit" title="Edit ${name}" verb="Save" needs=${CHANGE_ACCESS} act=${update}>
          <${DocumentField} document=${document} />
        <//>
        <${DialogButton} look="link bad" text="Delete" title="Delete ${name}" verb="Delete" needs=${CHANGE_ACCESS}
          act=${remove}><p>This permanently deletes the policy. It must not be attached to anyone.</p><//>
      </div>`,
    ] }
  })
  return html`${report}
    <${RecordList} label="policies" answer=${policies} rows=${rows} head=${['Policy', 'Changed', 'Actions']}>
      <${DialogButton} look="primary end" title="Create policy" verb="Create" needs=${CHANGE_ACCESS} act=${create}>
        <div class="row"><${Field} label="Policy name" name="name" required /></div>
        <${DocumentField} document=${TEMPLATE} />
      <//>
    <//>`
}
