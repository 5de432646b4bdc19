// Signing in and out.
import { html } from './library.js'
import { dynamo, isDenial, session } from './api.js'
import { Field, Form } from './forms.js'
import { forgetPreferences } from './preferences.js'
import { forgetKey, keepKey, makeKey } from './sign.js'

const tabs = new BroadcastChannel('sign-out')
tabs.onmessage = () => location.reload()

export async function signOut() {
  await forgetKey()
  forgetPreferences() // the history of statements contains data
  tabs.postMessage('')
  location.reload()
}

/** @param {{ done: (key: AccessKey) => void }} props */
export function SignIn({ done }) {
  /** @param {Fields} fields */
  async function signIn({ id, secret, token }) {
    session.key = await makeKey(id.trim(), secret.trim(), token.trim())
    await dynamo('ListTables', { Limit: 1 }).catch((error) => {
      if (!isDenial(error)) throw error // a denial proves that the key is valid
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
