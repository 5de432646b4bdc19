// Asks the server which actions the signed-in user is denied. The server still authorizes every request.
import { cluster, session } from './api.js'
import { useAnswer } from './hooks.js'

const CACHE_MS = 10_000
const ACCESS_CHANGE = /^dynacluster:(ChangeAccess|(Create|Disable|Enable|Delete)Key)$/

/** @typedef {{ summary: string, reason: string }} Denial */
/** @type {Map<string, Promise<Denial | undefined>>} */
const cache = new Map()

/** @type {(permission: Permission) => Promise<Denial | undefined>} */
export async function denialOf([Action, Resource]) {
  if (!session.asksForCredentials) {
    const reason = 'The console changes access only on a server that requires authentication. Use dyna instead.'
    return ACCESS_CHANGE.test(Action) ? { summary: 'Requires --auth on', reason } : undefined
  }
  const key = `${Action} ${Resource}`
  if (!cache.has(key)) {
    setTimeout(() => cache.delete(key), CACHE_MS)
    cache.set(key, cluster('CheckPermission', { Action, Resource }).then(
      ({ Denial }) => Denial ? { summary: `Requires ${Action}`, reason: Denial } : undefined,
      () => undefined)) // if the check fails, the user can still try the action
  }
  return cache.get(key)
}

/** @param {Needs} needs */
export const useDenial = (needs = { all: [] }) => useAnswer(async () => {
  const denials = await Promise.all(('all' in needs ? needs.all : 'any' in needs ? needs.any : [needs]).map(denialOf))
  return 'any' in needs && !denials.every(Boolean) ? undefined : denials.find(Boolean)
}, [JSON.stringify(needs)]).value
