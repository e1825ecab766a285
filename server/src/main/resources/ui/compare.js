// Two revisions of a key, and the way back. It is not live: a write replaces only what the user has seen.

import { difference, isSame } from './difference.js'
import { button, element, number, time } from './dom.js'
import { historyOf } from './history.js'
import { ask, failure } from './notice.js'
import { put } from './records.js'

const FASTER = { title: 'Nothing was written', message: 'Another client was faster. This is the difference now' }

/** @param at the revision that was asked for; undefined for now */
function heading(record, at) {
  if (!record) return at ? `Revision ${at}, no such key` : 'Now, no such key'
  return [at ? 'Revision ' : 'Now, revision ', number(record.revision), record.modified && [', ', time(record.modified)]]
}

/**
 * @param compared `key`, `from`, and `to` unless the newer record is the present one
 * @param news what has become of a restore. Another one then takes a confirmation
 */
export function comparison(compared, older, newer, news) {
  const { key, from, to } = compared
  const isTimed = newer?.ttl || newer?.lease
  const canRestore = !to && older && !(isSame(older, newer) && older.type === newer.type)
  const message = element('div', news && { tabindex: '-1' }, news)
  const view = element('div', { class: 'comparison' }, message,
    canRestore && element('div', { class: 'buttons' },
      button(`Restore revision ${number(older.revision)}`, restore, { class: 'primary' }),
      element('span', { class: 'hint' }, isTimed ? 'It keeps its ttl or lease.' : !newer && 'It will not expire.')),
    difference([older, newer], [heading(older, from), heading(newer, to)]),
    historyOf(key, compared))

  async function restore({ target }) {
    if (news && !await ask(`Restore revision ${number(older.revision)}?`, 'It overwrites the other client’s change.', 'Restore')) return
    target.disabled = true
    try {
      const { revision, conflict } = await put(key, newer?.revision ?? 0, older.bytes(), older.type, isTimed && 'keep')
      const next = revision
        ? comparison(compared, older, { ...older, revision, modified: null }, element('p', { role: 'status' }, 'The value is restored.'))
        : comparison(compared, older, conflict, failure(FASTER))
      view.replaceWith(next)
      next.firstChild.focus()
    } catch (problem) {
      message.replaceChildren(failure(problem))
      target.disabled = false
      target.focus()
    }
  }
  return view
}
