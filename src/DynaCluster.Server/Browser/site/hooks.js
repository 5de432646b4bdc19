// The state of asynchronous reads and actions.
import { useEffect, useRef, useState } from './library.js'
import { isDenial } from './api.js'

/**
 * Calls `ask` when `inputs` change, and every `everyMs` while the page is visible. An error keeps the last value. A
 * denial ends the polling, because the audit log records each one. `fail` sets an error until the next result,
 * so it does not replace a denial.
 * @type {<T>(ask: () => Promise<T>, inputs: unknown[], everyMs?: number) => Answer<T> & { fail(error: Error): void }}
 */
export function useAnswer(ask, inputs, everyMs = 0) {
  const [state, setState] = useState(/** @type {{ error?: Error }} */ ({}))
  const [round, setRound] = useState(0)
  useEffect(() => {
    let isWanted = true, timer = 0
    const wait = () => { timer = setTimeout(() => document.hidden ? wait() : poll(), everyMs) }
    async function poll() {
      const next = await ask().then((value) => ({ value, error: undefined }), (error) => ({ error }))
      if (!isWanted) return
      setState((before) => ({ ...before, ...next }))
      if (everyMs && !isDenial(next.error)) wait()
    }
    poll()
    return () => { isWanted = false; clearTimeout(timer) }
  }, [...inputs, round, everyMs])
  return {
    ...state,
    reload: () => setRound((before) => before + 1),
    fail: (error) => setState((before) => isDenial(before.error) ? before : { ...before, error }),
  }
}

/**
 * Runs one action at a time, so that a double click does not write twice.
 * @returns {{ run: (act: () => unknown) => Promise<void>, isBusy?: boolean, error?: Error }}
 */
export function useAction() {
  const [state, setState] = useState({})
  const running = useRef(false)
  /** @param {() => unknown} act */
  async function run(act) {
    if (running.current) return
    running.current = true
    setState({ isBusy: true })
    try {
      await act()
      setState({})
    } catch (error) {
      setState({ error })
    }
    running.current = false
  }
  return { ...state, run }
}
