// The Access page and its tabs.
import { html } from './library.js'
import { PolicyCheck } from './access-check.js'
import { Keys } from './access-keys.js'
import { Policies } from './access-policies.js'
import { Users } from './access-users.js'
import { session } from './api.js'
import { Links } from './parts.js'

/** @type {Map<string, { title: string, Tab: (props: { query: Fields }) => View }>} */
const TABS = new Map([
  ['users', { title: 'Users', Tab: Users }],
  ['keys', { title: 'Access keys', Tab: Keys }],
  ['policies', { title: 'Policies', Tab: Policies }],
  ['check', { title: 'Policy check', Tab: PolicyCheck }],
])

/** @param {PageProps} props */
export const Access = ({ path: [tab = 'users'], query }) => html`
  <${Links} label="Access" base="#/access/" pages=${TABS} current=${tab} />
  ${!session.asksForCredentials && html`<p class="notice warn">
    ${'This server does not require authentication, so policies are not enforced and these pages are read-only. '}
    Make changes with <code>dyna</code>, or start the server with <code>--auth on</code>.
  </p>`}
  <${TABS.get(tab)?.Tab ?? Users} query=${query} />`
