// Users and their attached policies.
import { html } from './library.js'
import { CHANGE_ACCESS, RecordList, recordChange, useChange, useRecords } from './access-parts.js'
import { DialogButton } from './dialog.js'
import { Checkbox, Field } from './forms.js'
import { Folded, Pending } from './parts.js'
import { queryText } from './route.js'

/**
 * The attached policies are always listed, so that saving cannot detach them unseen.
 * @param {{ attached: string[] }} props
 */
function PolicyBoxes({ attached }) {
  const policies = useRecords('POLICY')
  const names = new Set([...attached, ...policies.value?.map((policy) => policy.name) ?? []])
  return html`<fieldset><legend>Attached policies</legend>
    ${[...names].map((name) => html`<${Checkbox} key=${name} label=${name} name="policy ${name}" value=${name}
      defaultChecked=${attached.includes(name)} />`)}
    <${Pending} answer=${policies} />
  </fieldset>`
}

/** @param {AccessRecord} user */
const policiesOf = ({ policies, inlinePolicies, boundary }) => [
  [...policies, ...boundary ? [`${boundary} (boundary)`] : []].join('\n'),
  Object.entries(inlinePolicies).map(([name, document]) =>
    html`<${Folded} summary="${name} (inline)" content=${() => html`<pre>${document}</pre>`} />`),
]

export function Users() {
  const users = useRecords('USER')
  const { change, report } = useChange(users.reload)
  /** @param {Fields} fields */
  const create = ({ name, ...ticked }) => change('ChangeAccess',
    recordChange('CREATE', 'USER', { name, policies: Object.values(ticked) }),
    `Created the user ${name}. To let the user sign in, create an access key.`)
  const rows = users.value?.map((user) => {
    const { name, policies } = user
    /** @param {Fields} ticked */
    const update = (ticked) => change('ChangeAccess', {
      ...recordChange('UPDATE', 'USER', {
        name, policies: Object.values(ticked).filter((one) => !policies.includes(one)),
      }),
      removed: { policies: policies.filter((one) => !Object.values(ticked).includes(one)) },
    }, `Saved the policies of ${name}.`)
    const remove = () => change('ChangeAccess', recordChange('DELETE', 'USER', { name }), `Deleted the user ${name}.`)
    const tags = Object.entries(user.tags).map((tag) => tag.join(' = ')).join('\n')
    const actions = html`<div key=${name} class="actions">
      <a href="#/access/check?${queryText({ name })}" aria-label="Check ${name}">Check</a>
      <${DialogButton} look="link" text="Edit" title="Edit ${name}" verb="Save" needs=${CHANGE_ACCESS} act=${update}>
        <${PolicyBoxes} attached=${policies} />
      <//>
      <${DialogButton} look="link bad" text="Delete" title="Delete ${name}" verb="Delete" needs=${CHANGE_ACCESS}
        act=${remove}><p>This permanently deletes the user and the user's access keys.</p><//>
    </div>`
    return { text: name, cells: [name, policiesOf(user), user.groups.join('\n'), tags, actions] }
  })
  return html`${report}
    <${RecordList} label="users" answer=${users} rows=${rows} head=${['Name', 'Policies', 'Groups', 'Tags', 'Actions']}>
      <${DialogButton} look="primary end" title="Create user" verb="Create" needs=${CHANGE_ACCESS} act=${create}>
        <${Field} label="User name" name="name" required /><${PolicyBoxes} attached=${[]} />
      <//>
    <//>
    <p class="quiet">To change groups, roles, inline policies, boundaries and tags, use <code>dyna</code>.</p>`
}
