// The code editor for JSON, and syntax errors that name their field.
import { html, useMemo } from './library.js'
import { foldGutter, jsonLanguage } from './library-editor.js'
import { CodeEditor } from './code-editor.js'
import { pathText } from './paths.js'
import { describeMistake, shorten } from './text.js'

/** @import { SyntaxNode } from '@lezer/common' */

const LANGUAGE = [jsonLanguage, foldGutter()]
const LIVE_CHECK_CHARACTERS_MAX = 50_000 // a longer text is checked only when it is saved

/** The names of the properties around a node. @type {(text: string, node: SyntaxNode?) => string[]} */
function pathOf(text, node) {
  const name = node?.getChild('PropertyName')
  return node ? [...pathOf(text, node.parent), ...name ? [JSON.parse(text.slice(name.from, name.to))] : []] : []
}

/** Also finds repeated names, which JSON.parse would drop silently. @type {(text: string) => Mistake | undefined} */
function findMistake(text) {
  const seen = new Set()
  let property = null
  for (const cursor = jsonLanguage.parser.parse(text).cursor(); cursor.next();) {
    if (cursor.type.isError) {
      const place = property ? ` after the name ${shorten(pathText(pathOf(text, property)))}` : ''
      return { at: cursor.from, message: `the JSON is invalid${place}. Check the quotes, commas and brackets.` }
    }
    if (cursor.name !== 'PropertyName') continue
    property = cursor.node.parent
    const id = `${property?.parent?.from} ${JSON.parse(text.slice(cursor.from, cursor.to))}`
    if (seen.has(id)) {
      return { at: cursor.from, message: `${shorten(pathText(pathOf(text, property)))} appears twice. Remove one.` }
    }
    seen.add(id)
  }
  return undefined
}

/** @param {string} text */
export function checkSyntax(text) {
  const mistake = findMistake(text)
  if (mistake) throw new Error(describeMistake(text, mistake))
}

/** @param {import('./code-editor.js').TextProps} props */
export function JsonEditor({ label, text, change }) {
  const mistake = useMemo(() => text.length > LIVE_CHECK_CHARACTERS_MAX ? undefined : findMistake(text), [text])
  return html`<${CodeEditor} language=${LANGUAGE} ...${{ label, text, change, mistake }} />`
}
