// What pages are made of. Users' text only ever becomes text nodes and attribute values.
import { html, useLayoutEffect, useRef, useState } from './library.js'
import { useAction } from './hooks.js'

export const count = (number) => Number(number).toLocaleString('en')
export const countOf = (number, noun) => `${count(number)} ${noun}${Number(number) === 1 ? '' : 's'}`
export const clock = (ms) => new Date(Number(ms)).toLocaleTimeString('en-GB')

export function size(bytes) {
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), 4)
  return `${Number((bytes / 1000 ** power).toFixed(1))} ${['B', 'KB', 'MB', 'GB', 'TB'][power]}`
}

export const Problem = ({ error }) => error && html`<p class="notice bad" role="alert">${error.message}</p>`
export const Waiting = () => html`<progress aria-label="In progress" />`
export const Button = (props) => html`<button type="button" ...${props} />`

/** The error of a useAnswer, or that it has nothing yet. */
export const Pending = ({ answer }) =>
  answer.error ? html`<${Problem} error=${answer.error} />` : !answer.value && html`<${Waiting} />`

/** Like Pending, for a panel that needs its own permission. A denial names `what` and the `action` that it needs. */
export const PendingOrDenied = ({ answer, what, action }) => answer.error?.name !== 'AccessDeniedException'
  ? html`<${Pending} answer=${answer} />`
  : html`<p class="notice warn" role="status">You are not allowed to see ${what}. This requires ${action}.</p>
    <${Folded} summary="The server's reason" content=${() => html`<p>${answer.error.message}</p>`} />`

/** Warns that a sum over all nodes is incomplete. */
export const MissingNodes = ({ nodes }) => nodes?.length > 0
  && html`<p class="notice warn">The counts of unreachable nodes are missing: ${nodes.join(', ')}.</p>`

export const Field = ({ label, ...rest }) =>
  html`<label><span>${label}</span><input autocomplete="off" spellcheck=${false} ...${rest} /></label>`

/**
 * @param {Record<string, string> | Map<string, string> | string[]} options Values with their texts, or values that are
 * their own. A Map keeps the order of values that look like numbers.
 */
export const optionsOf = (options) => (options instanceof Map ? [...options] : Object.entries(options))
  .map(([value, text]) => html`<option value=${Array.isArray(options) ? text : value}>${text}</option>`)

export const Choice = ({ label, options, ...rest }) =>
  html`<label><span>${label}</span><select aria-label=${label} ...${rest}>${optionsOf(options)}</select></label>`

/** `act` gets the named fields; what it throws is shown. */
export function Form({ act, children }) {
  const action = useAction()
  function submit(event) {
    event.preventDefault()
    action.run(() => act(Object.fromEntries(new FormData(event.target))))
  }
  return html`<form onSubmit=${submit}>
    ${children}${action.isBusy && html`<${Waiting} />`}<${Problem} error=${action.error} />
  </form>`
}

/** Closes when `act` has succeeded. */
export function Dialog({ title, verb, act, close, children }) {
  const dialog = useRef()
  useLayoutEffect(() => dialog.current.showModal(), [])
  return html`<dialog ref=${dialog} aria-label=${title} onClose=${close}>
    <h2>${title}</h2>
    <${Form} act=${async (fields) => { await act(fields); dialog.current?.close() }}>
      ${children}
      <div class="row">
        <${Button} class="end" onClick=${() => dialog.current.close()}>Cancel<//>
        <button class="primary">${verb}</button>
      </div>
    <//>
  </dialog>`
}

export function DialogButton({ look, disabled, ...dialog }) {
  const [isOpen, setOpen] = useState(false)
  return html`<${Button} class=${look} disabled=${disabled} onClick=${() => setOpen(true)}>${dialog.title}<//>
    ${isOpen && html`<${Dialog} ...${dialog} close=${() => setOpen(false)} />`}`
}

export const Grid = ({ label, head, rows, empty }) => rows.length === 0 ? html`<p class="quiet">${empty}</p>` : html`
  <div class="grid" role="group" aria-label=${label} tabindex="0"><table>
    <thead><tr>${head.map((cell) => html`<th scope="col">${cell}</th>`)}</tr></thead>
    <tbody>${rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody>
  </table></div>`

/** `content` is called only while it is open. */
export function Folded({ summary, content }) {
  const [isOpen, setOpen] = useState(false)
  return html`<details onToggle=${(event) => setOpen(event.target.open)}>
    <summary>${summary}</summary>${isOpen && content()}
  </details>`
}

/** Browsers have a clipboard on https and loopback only. */
export function Command({ text }) {
  const [copied, setCopied] = useState('')
  const copy = () => navigator.clipboard.writeText(text).then(() => setCopied(text))
  return html`<pre>${text}</pre>
    ${navigator.clipboard && html`<${Button} onClick=${copy}>${copied === text ? 'Copied' : 'Copy'}<//>`}`
}

export const Links = ({ label, base, pages, current }) => html`<nav aria-label=${label}>
  ${[...pages].map(([path, { title }]) =>
    html`<a href=${base + path} aria-current=${path === current ? 'page' : undefined}>${title}</a>`)}
</nav>`
