// Modal forms.
import { html, useLayoutEffect, useRef, useState } from './library.js'
import { Button, Form, Submit } from './forms.js'
import { unsaved } from './route.js'

/** @import { Acting } from './forms.js' */
/** @typedef {{ title: string, verb: string, needs?: Needs, tools?: View } & Acting & Children} DialogProps */

/**
 * Closes when `act` has succeeded. While `act` runs, the dialog stays open to show its outcome, unless `canAbandon` is
 * set. Only Cancel discards what the user has typed without asking.
 * @param {DialogProps & { close: () => void, canAbandon?: boolean }} props
 */
export function Dialog({ title, verb, needs, tools, act, close, canAbandon, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement?} */ (null))
  const [isBusy, setBusy] = useState(false)
  useLayoutEffect(() => {
    dialog.current?.showModal()
    return () => unsaved.delete(dialog)
  }, [])
  /** @param {Fields} fields */
  async function submit(fields) {
    setBusy(!canAbandon)
    const isEdited = unsaved.delete(dialog) // `act` may open another page
    try {
      await act(fields)
    } catch (error) {
      if (isEdited && dialog.current) unsaved.add(dialog)
      throw error
    } finally {
      setBusy(false)
    }
    dialog.current?.close()
  }
  /** @param {KeyboardEvent} event */
  function press(event) {
    if (event.key === 'Escape' && (isBusy || unsaved.has(dialog))) event.preventDefault()
  }
  return html`<dialog ref=${dialog} aria-label=${title} onClose=${close} onKeyDown=${press}
    onInput=${() => { if (!canAbandon) unsaved.add(dialog) }}>
    <h2>${title}</h2>
    <${Form} act=${submit}>
      ${children}
      <div class="row">
        ${tools}<${Button} class="end" disabled=${isBusy} onClick=${() => dialog.current?.close()}>Cancel<//>
        <${Submit} needs=${needs}>${verb}<//>
      </div>
    <//>
  </dialog>`
}

/**
 * The button shows `text`, or else the dialog's title.
 * @param {DialogProps & { look?: string, text?: string, disabled?: boolean }} props
 */
export function DialogButton({ look, text, disabled, ...dialog }) {
  const [isOpen, setOpen] = useState(false)
  return html`<${Button} class=${look} disabled=${disabled} needs=${dialog.needs} aria-label=${text && dialog.title}
      onClick=${() => setOpen(true)}>${text ?? dialog.title}<//>
    ${isOpen && html`<${Dialog} ...${dialog} close=${() => setOpen(false)} />`}`
}
