// The banner with the cluster's health, above every page.
import { html, useEffect } from './library.js'
import { noResponseListeners } from './api.js'
import { useAnswer } from './hooks.js'
import { denialOf } from './permissions.js'
import { nodesOf, readStatus } from './status.js'

const POLL_MS = 3000

async function readHealth() {
  const denial = await denialOf(['dynacluster:ClusterStatus', '*'])
  if (denial) return { tone: 'quiet', text: `The cluster's health is not shown. ${denial.summary}.` }
  const status = await readStatus()
  const troubled = nodesOf(status).filter((node) => node.tone !== 'good')
  const notes = troubled.filter((node) => node.alive).map((node) => `Node ${node.id}: ${node.state}.`)
  const tone = !status.writable ? 'bad' : status.complete && troubled.length === 0 ? 'good' : 'warn'
  return { tone, text: [status.summary, ...notes].join(' ') }
}

export function HealthBanner() {
  const { value = { tone: 'quiet', text: 'Checking the cluster…' }, error, fail } = useAnswer(readHealth, [], POLL_MS)
  useEffect(() => { // the page below may notice a lost server before the next poll does
    noResponseListeners.add(fail)
    return () => { noResponseListeners.delete(fail) }
  }, [])
  return html`<aside class="health ${error ? 'bad' : value.tone}" aria-label="Cluster health">
    <span aria-live="polite">${error?.message ?? value.text}</span> <a href="#/overview">Details</a>
  </aside>`
}
