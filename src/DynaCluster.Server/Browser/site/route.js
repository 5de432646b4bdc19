// The page and its parameters are kept after the # of the URL, so that links, reloading and Back work.
import { useLayoutEffect, useMemo, useState } from './library.js'

/** The forms that hold unsaved input. @type {Set<unknown>} */
export const unsaved = new Set()
addEventListener('beforeunload', (event) => { if (unsaved.size > 0) event.preventDefault() })

/** @returns {PageProps} */
export function useRoute() {
  const [hash, setHash] = useState(location.hash)
  useLayoutEffect(() => addEventListener('hashchange', ({ oldURL }) => {
    const stays = oldURL && unsaved.size > 0 && !confirm('Leave this page and discard your unsaved changes?')
    if (stays) history.pushState(null, '', oldURL)
    setHash(location.hash)
  }), [])
  return useMemo(() => {
    const [path] = hash.split('?')
    return {
      path: path.split('/').slice(1).filter(Boolean),
      query: Object.fromEntries(new URLSearchParams(hash.slice(path.length))),
    }
  }, [hash])
}

/** Leaves out empty values. @param {Fields} query */
export const queryText = (query) =>
  new URLSearchParams(Object.entries(query).filter(([, value]) => value).sort()).toString()

/** Sets the parameters of the current page. @param {Fields} query */
export function navigate(query, { replace = false } = {}) {
  const hash = [location.hash.split('?')[0], queryText(query)].filter(Boolean).join('?')
  history[replace || hash === location.hash ? 'replaceState' : 'pushState'](null, '', hash)
  dispatchEvent(new Event('hashchange'))
}
