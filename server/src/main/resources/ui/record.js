// One record: what it is, what it was, and the buttons to change it.

import { fromText } from './bytes.js'
import { comparison } from './compare.js'
import { button, duration, element, nameOf, number, size, time, update } from './dom.js'
import { editor } from './editor.js'
import { historyOf } from './history.js'
import { ask, failure, loading } from './notice.js'
import { read, remove } from './records.js'
import { link, linkToKey } from './route.js'
import { valueOf } from './value.js'

export function recordPane() {
  const pane = element('section', { class: 'record', 'aria-label': 'Record' })
  let folder
  let key
  let past // the revision that is shown; undefined for now
  let record // as it is shown; null for none, undefined while that is not known
  let revision = 0 // of the store, as it was read
  let failed // the problem in place of the record
  let edited // the editor, while there is one
  let compared // `from` and `to`
  let history // it stays open while the record changes
  let address
  let asked = 0

  async function load() {
    const mine = ++asked
    try {
      const [next, then] = await Promise.all([read(key, compared ? compared.to : past), compared && read(key, compared.from)])
      if (mine !== asked || edited) return
      const isSame = record !== undefined && next?.revision === record?.revision
      record = next
      failed = undefined
      if (compared) pane.lastChild.replaceWith(comparison(compared, then, next))
      else if (isSame) showFacts()
      else show()
    } catch (problem) {
      if (mine === asked && !edited && (record === undefined || problem.status !== 0)) {
        record = undefined
        failed = problem
        update(pane, back(), title(), failure(problem))
      }
    }
  }

  const back = () => compared || past
    ? element('a', { href: linkToKey(key) }, '‹ Back to the key')
    : element('a', { class: 'back', href: link('keys', { in: folder }) }, '‹ Back to the folder')
  const title = () => element('h1', { tabindex: '-1' }, nameOf(key))
  let facts

  function show() {
    facts = element('dl', { class: 'facts' })
    pane.replaceChildren(
      back(),
      element('div', { class: 'heading' }, title(), element('div', { class: 'buttons' }, buttons())),
      past ? element('p', { class: 'notice' }, `This is how it was at revision ${number(past)}. `,
        element('a', { href: linkToKey(key, { from: past }) }, 'Compare with now')) : '',
      record ? facts : element('p', { class: 'notice' }, past ? 'There was no such key then.' : 'There is no such key now.'),
      record ? valueOf(record) : '',
      history)
    history.dispatchEvent(new Event('toggle'))
    showFacts()
  }

  function showFacts() {
    if (!record) return
    const rows = [
      ['Modified', time(record.modified)],
      ['Revision', number(record.revision)],
      ['Version', `${number(record.version)}, since revision ${number(record.created)}`],
      ['Type', record.type],
      ['Size', size(record.bytes().length)],
      record.ttl && ['Expires', `in ${duration(record.ttl)}, unless it is renewed`],
      record.lease && ['Lease', element('a', { href: link('leases', { id: record.lease }) }, record.lease)],
      record.isLock && ['Lock', ['held by ', holder(), `, fencing token ${record.created}`]],
    ]
    update(facts, rows.filter(row => row && row[1]).map(([name, value]) =>
      element('div', null, element('dt', null, name), element('dd', null, value))))
  }

  const holder = () => (record.text && record.text.length < 100 ? nameOf(fromText(record.text)) : 'the value')

  function buttons() {
    if (past) return record && element('a', { class: 'button', href: linkToKey(key, { from: past }) }, 'Restore…')
    return record ? [button('Edit', () => edit(record)), button('Delete', erase)] : button('Create it', () => edit(null))
  }

  function edit(current) {
    asked++ // what is being read does not replace the editor
    edited = editor({ key, folder, current, close })
    pane.replaceChildren(back(), edited.element)
    edited.focus()
  }

  /** @param written the key; undefined when no new one was made after all */
  function close(written) {
    edited = null
    record = undefined
    if (written !== key) location.hash = linkToKey(written)
    else if (key === undefined) location.hash = link('keys', { in: folder })
    else load()
  }

  async function erase() {
    const seen = record // it may change while the user is asked
    const text = seen.isLock ? 'It is a lock. This releases it, and the next client that waits gets it.' : 'Its history stays until it is compacted.'
    if (await ask('Delete this key?', [nameOf(seen.key), element('br'), text], 'Delete')) remove(seen.key, seen.revision)
  }

  return {
    element: pane,
    navigate(where, parameters) {
      const isSame = address === location.hash
      address = location.hash
      if (isSame && edited) return
      folder = where
      key = parameters.key
      past = parameters.at
      compared = parameters.from && parameters
      edited = null
      record = failed = undefined
      if ('new' in parameters) {
        edit(null)
      } else if (key === undefined) {
        asked++
        pane.replaceChildren(element('h1', { class: 'hint' }, 'Choose a key to see its value.'))
      } else {
        history = historyOf(key)
        pane.replaceChildren(back(), title(), loading())
        load()
        if (compared || matchMedia('(max-width: 50rem)').matches) pane.querySelector('h1').focus() // the list is gone
      }
    },
    pulse(now) {
      if (key === undefined || edited || past || (compared && !failed)) return
      if (failed ? failed.passes : now !== revision || record?.ttl) load()
      revision = now
    },
    written() {
      if (key !== undefined && !edited && !past && !compared) load()
    },
  }
}
