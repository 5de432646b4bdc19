// The versions of one item, from the journal of point-in-time recovery.
import { html, useMemo, useRef, useState } from './library.js'
import { cluster, serverNow } from './api.js'
import { Modal } from './dialog.js'
import { Diff } from './diff.js'
import { Button, Choice } from './forms.js'
import { ZONE, fractionOf } from './local-time.js'
import { Command, Folded, Grid, PendingOrDenied } from './parts.js'
import { toJson } from './plain-json.js'
import { fromProto, toProto } from './proto-items.js'
import { Copying, MissingJournal, useJournal, useRecovery } from './recovery.js'
import { RestoreVersion } from './restore-version.js'
import { itemName, keyNamesOf } from './schema.js'
import { countOf, dateTime } from './text.js'

const HOUR_MS = 3_600_000
const PERIODS = new Map([
  ['1', 'Last hour'], ['24', 'Last day'], ['168', 'Last 7 days'], ['840', 'All recorded changes'],
])
const CHANGES_FIRST = 100, CHANGES_MAX = 1000

/**
 * Newest first, down to the item as it was before these changes.
 * @param {ItemChanges} history
 * @param {(version: Item) => void} restore
 */
function rowsOf({ before, changes }, restore) {
  /** @type {(item: Item, name: string) => View} */
  const wholeItem = (item, name) => html`
    <${Folded} summary="Whole item" content=${() => html`<${Command} text=${toJson(item, '\n')} />`} />
    <${Button} class="link" aria-label="Restore this version from ${name}" onClick=${() => restore(item)}>
      Restore this version
    <//>`
  const versions = [before, ...changes.map((change) => change.item)].map((item) => item && fromProto(item))
  const rows = changes.map(({ timeMs }, i) => {
    const [old, now] = [versions[i], versions[i + 1]]
    const [event, tone] = !now ? ['Deleted', 'bad'] : old ? ['Changed', ''] : ['Created', 'good']
    return [
      html`<strong class=${tone}>${event}</strong>
        <div class="quiet">${dateTime(timeMs).replace(' ', '\n') + fractionOf(timeMs)}</div>`,
      html`<${Diff} before=${old} after=${now} />
        ${now && wholeItem(now, dateTime(timeMs) + fractionOf(timeMs))}`,
    ]
  })
  const first = versions[0] && [html`<strong>Before</strong>`, wholeItem(versions[0], 'before these changes')]
  return [...rows.reverse(), ...first ? [first] : []]
}

/** @param {{ tableName: string, itemKey: Item, hours: string, restore: (version: Item) => void }} props */
function Versions({ tableName, itemKey, hours, restore }) {
  const [limit, setLimit] = useState(CHANGES_FIRST)
  const answer = useJournal(() => cluster('ReadHistory', {
    tableName, key: toProto(itemKey), fromMs: serverNow() - Number(hours) * HOUR_MS, limit,
  }), [limit])
  const history = answer.value, omitted = Number(history?.omitted)
  const rows = useMemo(() => history && rowsOf(history, restore), [history])
  if (answer.isCopying) return html`<${Copying} />`
  return html`<${PendingOrDenied} answer=${answer} what="this item's history"
      action="the permissions dynacluster:ReadHistory and dynamodb:GetItem for the whole item" />
    ${history && html`
      <p class="quiet">${`${countOf(history.changes.length + omitted, 'change')} from ${dateTime(history.fromMs)} `
        + `to ${dateTime(history.toMs)} (${ZONE}). A write that changed nothing is not listed.`}</p>
      <${Grid} label="Versions" head=${['Version', 'Change']} rows=${rows} />
      ${omitted > 0 && html`<p>${`Not shown: ${countOf(omitted, 'earlier change')}. `}
        ${history.changes.length === CHANGES_FIRST && limit < CHANGES_MAX
          ? html`<${Button} onClick=${() => setLimit(CHANGES_MAX)}>Show earlier changes<//>`
          : html`To read them, run <code>dyna table history</code> with <code>--to</code>.`}</p>`}`}`
}

/** @param {{ table: TableDescription, itemKey: Item, restored?: (item: Item) => void, close: () => void }} props */
export function ItemHistory({ table, itemKey, restored, close }) {
  const dialog = useRef(/** @type {HTMLDialogElement?} */ (null))
  const recovery = useRecovery(table.TableName)
  const [hours, setHours] = useState('24')
  const [round, setRound] = useState(0)
  const [version, restore] = useState(/** @type {Item?} */ (null))
  const [isRestored, setRestored] = useState(false)
  /** @param {Item} item */
  const done = (item) => { setRestored(true); setRound(round + 1); restored?.(item) }
  const title = `History of ${itemName(keyNamesOf(table), itemKey)}`
  /** The editor's dialog may contain this one, and must not count its input as an edit. @param {Event} event */
  const contain = (event) => event.stopPropagation()
  return html`<${Modal} ...${{ title, close, dialog }} onInput=${contain}>
    <div class="row">
      ${recovery.hasJournal && html`
        <${Choice} label="Period" options=${PERIODS} value=${hours}
          onChange=${({ target }) => setHours(target.value)} />
        <${Button} onClick=${() => setRound(round + 1)}>Refresh<//>`}
      <${Button} key="close" class="end" onClick=${() => dialog.current?.close()}>Close<//>
    </div>
    ${isRestored && html`<p class="notice good" role="status">The version is restored.</p>`}
    ${version && html`<${RestoreVersion} ...${{ table, version }} restored=${done} close=${() => restore(null)} />`}
    ${recovery.hasJournal
      ? html`<${Versions} key="${hours} ${round}" tableName=${table.TableName} ...${{ itemKey, hours, restore }} />`
      : html`<${MissingJournal} recovery=${recovery} />`}
  <//>`
}
