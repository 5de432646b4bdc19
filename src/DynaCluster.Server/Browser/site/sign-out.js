// Signs out of all of the browser's tabs. It is part of the first page, so that it works while the server is down.
import { forgetPreferences } from './preferences.js'
import { forgetKey } from './sign.js'

const tabs = new BroadcastChannel('sign-out')
tabs.onmessage = () => location.reload()

export async function signOut() {
  await forgetKey()
  forgetPreferences() // the recent statements contain data
  tabs.postMessage('')
  location.reload()
}
