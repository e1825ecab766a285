// Two revisions of a key, and the way back. It is not live: a write replaces only what was seen.

import { difference, isSame } from './difference.js'
import { button, element, number, time } from './dom.js'
import { historyOf } from './history.js'
import { failure } from './notice.js'
import { put } from './records.js'

const name = (record, at) => [at ? 'Revision ' : 'Now, ', record
  ? [!at && 'revision ', number(record.revision), record.modified && ', ', time(record.modified)] : [at && `${at}, `, 'no such key']]

/** Without `to`, `now` is the present record. */
export function comparison(compared, then, now, news) {
  const { key, from, to } = compared
  const isTimed = now?.ttl || now?.lease
  const message = element('div', news && { tabindex: '-1' }, news)
  const view = element('div', { class: 'comparison' }, message,
    !to && then && !(isSame(then, now) && then.type === now.type) ? element('div', { class: 'buttons' },
      button(`Restore revision ${number(then.revision)}`, restore, { class: 'primary' }),
      element('span', { class: 'hint' }, isTimed ? 'It keeps its ttl or lease.' : 'It will not expire.')) : null,
    difference([then, now], [name(then, from), name(now, to)]),
    historyOf(key, compared))

  async function restore({ target }) {
    target.disabled = true
    try {
      const { revision, conflict } = await put(key, now?.revision ?? 0, then.bytes(), then.type, isTimed && 'keep')
      const next = revision
        ? comparison(compared, then, { ...then, revision, modified: null }, element('p', { role: 'status' }, 'The value is restored.'))
        : comparison(compared, then, conflict, failure({ title: 'Nothing was written', message: 'Another client was faster. This is the difference now' }))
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
