// Two revisions of a key, and the way back. It is not live: a write replaces only what the user has seen.

import { difference, isSame } from './difference.js'
import { button, element, number, time } from './dom.js'
import { historyOf } from './history.js'
import { ask, note } from './notice.js'
import { put } from './records.js'
import { linkToKey } from './route.js'

/** @param at the revision that was asked for; undefined for now */
function heading(record, at) {
  if (!record) return at ? `Revision ${at}, no such key` : 'Now, no such key'
  return [at ? 'Revision ' : 'Now, revision ', number(record.revision), record.modified && [', ', time(record.modified)]]
}

/**
 * @param compared `key`, `from`, and `to` unless the newer record is the present one
 * @param hasChanged whether the key has changed before a restore. Another one then takes a confirmation
 */
export function comparison(compared, older, newer, hasChanged) {
  const { key, from, to } = compared
  const isTimed = newer?.ttl || newer?.lease
  const canRestore = !to && older && !(isSame(older, newer) && older.type === newer.type)
  const view = element('div', { class: 'comparison' },
    hasChanged && note('The key has changed meanwhile. This is the difference now.'),
    to && older && element('a', { href: linkToKey(key, { from }) }, `Restore revision ${number(older.revision)}…`),
    canRestore && element('div', { class: 'buttons' },
      button(`Restore revision ${number(older.revision)}`, restore, { class: 'primary' }),
      element('span', { class: 'hint' }, isTimed ? 'It keeps its ttl or lease.' : !newer && 'It will not expire.')),
    difference([older, newer], [heading(older, from), heading(newer, to)]),
    historyOf(key, compared))

  async function restore() {
    if (hasChanged && !await ask(`Restore revision ${number(older.revision)}?`, 'It overwrites the latest change.', 'Restore')) return
    const result = await put('restore', key, newer?.revision ?? 0, older.bytes(), older.type, isTimed && 'keep')
    if (!result || !view.isConnected) return
    if (result.refusal) view.replaceWith(comparison(compared, older, result.conflict, true))
    else location.assign(linkToKey(key))
  }
  return view
}
