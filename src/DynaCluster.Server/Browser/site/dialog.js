// Modal forms.
import { html, useLayoutEffect, useRef, useState } from './library.js'
import { Button, Form, Submit } from './forms.js'

/** @import { Acting } from './forms.js' */
/** @typedef {{ title: string, verb: string, needs?: Needs, tools?: View } & Acting & Children} DialogProps */

/**
 * Closes when `act` has succeeded. While `act` runs, the dialog stays open to show its outcome, unless `canAbandon` is
 * set. Escape does not discard what the user has typed; Cancel does.
 * @param {DialogProps & { close: () => void, canAbandon?: boolean }} props
 */
export function Dialog({ title, verb, needs, tools, act, close, canAbandon, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement?} */ (null))
  const isEdited = useRef(false)
  const [isBusy, setBusy] = useState(false)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  /** @param {Fields} fields */
  async function submit(fields) {
    setBusy(!canAbandon)
    try {
      await act(fields)
    } finally {
      setBusy(false)
    }
    dialog.current?.close()
  }
  /** @param {KeyboardEvent} event */
  function press(event) {
    if (event.key === 'Escape' && (isBusy || (isEdited.current && !canAbandon))) event.preventDefault()
  }
  return html`<dialog ref=${dialog} aria-label=${title} onClose=${close} onKeyDown=${press}
    onInput=${() => { isEdited.current = true }}>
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
