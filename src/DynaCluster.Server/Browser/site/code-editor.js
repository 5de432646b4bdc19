// CodeMirror as a component. In a shadow root it adds no style element, which the content security policy forbids.
import { html, useLayoutEffect, useRef } from './library.js'
import {
  EditorView, HighlightStyle, bracketMatching, defaultKeymap, highlightSpecialChars, history, historyKeymap,
  indentOnInput, keymap, lineNumbers, setDiagnostics, syntaxHighlighting, tags,
} from './library-editor.js'

const THEME = EditorView.theme({
  '&': { maxHeight: '55vh' },
  '&.cm-focused': { outline: '2px solid var(--accent)' },
  '.cm-scroller': { font: '13px/1.5 var(--mono)', overflow: 'auto' },
  '.cm-content, .cm-gutter': { minHeight: '110px' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-gutters': { color: 'var(--quiet)', background: 'var(--page)', border: 'none' },
  '.cm-placeholder': { color: 'var(--quiet)' },
  '.cm-lintRange-error': { backgroundImage: 'none', textDecoration: 'underline wavy var(--bad)' },
  '.cm-tooltip': { background: 'var(--card)', border: '1px solid var(--line)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { color: 'var(--card)', background: 'var(--accent)' },
})
const COLOURS = HighlightStyle.define([
  { tag: [tags.keyword, tags.propertyName, tags.standard(tags.name)], color: 'var(--accent)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--good)' },
  { tag: tags.string, color: 'var(--warn)' },
  { tag: tags.special(tags.string), color: 'var(--text)' },
  { tag: tags.comment, color: 'var(--quiet)' },
])

// When typing replaces highlighted text, Chromium keeps its colour in a style attribute, which the policy forbids.
const REPLACE_SELECTION = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== 'insertText' || !data || view.state.selection.main.empty) return false
    view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true })
    return true
  },
})

/** @typedef {{ label: string, text: string, change: (text: string) => void }} TextProps */

/**
 * Ctrl+Enter submits the enclosing form, and Tab leaves the editor. `language` is read only once.
 * @param {TextProps & { language: import('@codemirror/state').Extension, mistake?: Mistake }} props
 */
export function CodeEditor({ label, text, change, language, mistake }) {
  const host = useRef(/** @type {HTMLElement?} */ (null))
  const view = useRef(/** @type {EditorView?} */ (null))
  const latest = useRef(change)
  latest.current = change
  useLayoutEffect(() => {
    const submit = () => { host.current?.closest('form')?.requestSubmit(); return true }
    view.current = new EditorView({
      doc: text,
      parent: host.current?.attachShadow({ mode: 'open' }),
      extensions: [
        THEME, syntaxHighlighting(COLOURS), lineNumbers(), highlightSpecialChars(), history(), indentOnInput(),
        bracketMatching(), EditorView.lineWrapping, REPLACE_SELECTION, language,
        keymap.of([{ key: 'Mod-Enter', run: submit }, ...defaultKeymap, ...historyKeymap]),
        EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (!docChanged) return
          latest.current(state.doc.toString())
          host.current?.dispatchEvent(new Event('input', { bubbles: true })) // as other form controls do
        }),
      ],
    })
    return () => view.current?.destroy()
  }, [])
  useLayoutEffect(() => {
    const editor = view.current
    if (!editor) return
    if (editor.state.doc.toString() !== text) {
      editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: text } })
    }
    const end = editor.state.doc.length, from = Math.min(mistake?.at ?? 0, end)
    const to = Math.min(Math.max(editor.state.wordAt(from)?.to ?? 0, from + 1), end)
    editor.dispatch(setDiagnostics(editor.state, mistake ? [{ ...mistake, from, to, severity: 'error' }] : []))
  }, [text, mistake])
  return html`<div class="code" ref=${host} />`
}
