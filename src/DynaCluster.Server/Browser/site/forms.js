// Buttons, fields and forms.
import { html, useLayoutEffect, useRef } from './library.js'
import { useAction } from './hooks.js'
import { Problem, Waiting } from './parts.js'
import { useDenial } from './permissions.js'

/**
 * Disables a control, with the reason, if the user lacks the permission that it `needs`.
 * @param {{ needs?: Needs } & Attributes} props
 */
function useGuard({ needs, ...props }) {
  const denial = useDenial(needs)
  return {
    attributes: denial ? { ...props, disabled: true, title: denial.reason } : props,
    note: denial && html`<details class="denial"><summary>${denial.summary}</summary>${denial.reason}</details>`,
  }
}

/** @param {{ needs?: Needs } & Attributes} props */
export function Button(props) {
  const { attributes, note } = useGuard(props)
  return html`<button type="button" ...${attributes} />${note}`
}

/** @param {{ needs?: Needs } & Attributes} props */
export const Submit = (props) => html`<${Button} type="submit" class="primary" ...${props} />`

/** @param {{ label: string, needs?: Needs } & Attributes} props */
export function Field({ label, ...rest }) {
  const { attributes, note } = useGuard(rest)
  return html`<label><span>${label}</span><input autocomplete="off" spellcheck=${false} ...${attributes} /></label>
    ${note}`
}

/** @param {{ label: string, needs?: Needs } & Attributes} props */
export function Checkbox({ label, ...rest }) {
  const { attributes, note } = useGuard(rest)
  return html`<label class="check"><input type="checkbox" ...${attributes} />${label}</label>${note}`
}

/**
 * Adds a group of fields to its form, and moves the focus to the first of them.
 * @param {{ add: () => void } & Attributes} props
 */
export function AddButton({ add, ...rest }) {
  const earlier = useRef(/** @type {HTMLInputElement[]} */ ([]))
  const inputsOf = (/** @type {HTMLInputElement} */ control) => [...control.form?.querySelectorAll('input') ?? []]
  useLayoutEffect(() => {
    const old = earlier.current.splice(0)
    if (old.length > 0) inputsOf(old[0]).find((input) => !old.includes(input))?.focus()
  })
  return html`<${Button} ...${rest} onClick=${({ target }) => { earlier.current = inputsOf(target); add() }} />`
}

/** @param {Options} options */
export const optionsOf = (options) => (options instanceof Map ? [...options] : Object.entries(options))
  .map(([value, text]) => html`<option value=${Array.isArray(options) ? text : value}>${text}</option>`)

/** @param {{ label: string, options: Options } & Attributes} props */
export const Choice = ({ label, options, ...rest }) =>
  html`<label><span>${label}</span><select aria-label=${label} ...${rest}>${optionsOf(options)}</select></label>`

/** @param {{ id: string, values: Iterable<string> }} props */
export const Suggestions = ({ id, values }) =>
  html`<datalist id=${id}>${[...values].map((value) => html`<option value=${value} />`)}</datalist>`

/**
 * Returns a function that gives the properties which tie a Field or Choice to one of the `fields`.
 * @type {(fields: Fields, change: (fields: Fields) => void) => (name: string, usual?: string) => Attributes}
 */
export const bindTo = (fields, change) => (name, usual = '') => ({
  value: fields[name] ?? usual,
  onInput: (/** @type {FieldEvent} */ event) => change({ ...fields, [name]: event.target.value }),
})

/** `act` gets the named fields, and its error is shown. @typedef {{ act: (fields: Fields) => unknown }} Acting */

/** @param {Acting & Children} props */
export function Form({ act, children }) {
  const action = useAction()
  const form = useRef(/** @type {HTMLFormElement?} */ (null))
  useLayoutEffect(() => {
    if (action.error) form.current?.lastElementChild?.scrollIntoView({ block: 'nearest' })
  }, [action.error])
  /** @param {SubmitEvent & { target: HTMLFormElement }} event */
  function submit(event) {
    event.preventDefault()
    action.run(() => act(/** @type {Fields} */ (Object.fromEntries(new FormData(event.target)))))
  }
  return html`<form ref=${form} onSubmit=${submit}>
    ${children}${action.isBusy && html`<${Waiting} />`}<${Problem} error=${action.error} />
  </form>`
}
