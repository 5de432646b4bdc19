// The frame around all pages, and signing in. The page is named behind #, so that links and Back work.
import { html, render, useLayoutEffect, useState } from './library.js'
import { dynamo, session } from './api.js'
import { forgetKey, keepKey, makeKey } from './sign.js'
import { Button, Field, Form, Links } from './parts.js'
import { HeatMapPage } from './heat.js'
import { History } from './history.js'
import { Overview } from './overview.js'
import { PartiQl } from './partiql.js'
import { Table } from './table.js'
import { Tables } from './tables.js'

const HOME = { title: 'Tables', Page: Tables }
const PAGES = new Map([
  ['tables', HOME],
  ['overview', { title: 'Overview', Page: Overview }],
  ['history', { title: 'Last hour', Page: History }],
  ['heat', { title: 'Heat map', Page: HeatMapPage }],
  ['partiql', { title: 'PartiQL', Page: PartiQl }],
])

const tabs = new BroadcastChannel('sign-out')
tabs.onmessage = () => location.reload()

async function signOut() {
  await forgetKey()
  tabs.postMessage('')
  location.reload()
}

function SignIn({ done }) {
  async function signIn({ id, secret, token }) {
    session.key = await makeKey(id.trim(), secret.trim(), token.trim())
    await dynamo('ListTables', { Limit: 1 }).catch((error) => {
      if (error.name !== 'AccessDeniedException') throw error // a denial proves that the key is valid
    })
    await keepKey(session.key)
    done(session.key)
  }
  if (!isSecureContext) {
    return html`<h1>Sign in</h1>
      <p class="notice bad" role="alert">
        Browsers can sign requests only over HTTPS or on localhost. Open the console at such an address.
      </p>`
  }
  return html`<h1>Sign in</h1><section>
    <${Form} act=${signIn}><div class="row">
      <${Field} label="Access key ID" name="id" autocomplete="username" size="26" required />
      <${Field} label="Secret access key" name="secret" type="password" autocomplete="current-password" size="42"
        required />
      <${Field} label="Session token (optional)" name="token" type="password" autocomplete="off" size="20" />
      <button class="primary">Sign in</button>
    </div><//>
    <p class="quiet">This browser stores the secret until you sign out.
      To create an access key, run this command on a node's machine:</p>
    <pre>dyna keys create --user NAME --data DIR</pre>
  </section>`
}

function Frame() {
  const [hash, setHash] = useState(location.hash)
  const [key, setKey] = useState(session.key)
  const [, path = 'tables', table, tab = 'items'] = hash.split('/')
  const { title, Page } = PAGES.get(path) ?? HOME
  const isOpen = key || !session.asksForCredentials
  useLayoutEffect(() => addEventListener('hashchange', () => setHash(location.hash)), [])
  useLayoutEffect(() => {
    document.title = `${table || title} · DynaCluster`
    document.querySelector('main')?.focus({ preventScroll: true })
  }, [path, table])
  return html`
    <header>
      <img src="icon.svg" alt="" width="24" height="24" /><strong>DynaCluster</strong>
      ${isOpen && html`<${Links} label="Pages" base="#/" pages=${PAGES} current=${path} />`}
      <span class="end quiet">${session.region}</span>
      ${key && html`<code>${key.id}</code><${Button} onClick=${signOut}>Sign out<//>`}
    </header>
    <main tabindex="-1">
      ${!isOpen ? html`<${SignIn} done=${setKey} />`
        : table ? html`<${Table} key=${table} name=${table} tab=${tab} />`
        : html`<h1>${title}</h1><${Page} />`}
    </main>`
}

render(html`<${Frame} />`, document.body)
