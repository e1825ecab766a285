// Writes a record: a new one, or over the one that the user has seen. Never over somebody else's change.

import { fromBytes, fromText, toText, utf8 } from './bytes.js'
import { difference } from './difference.js'
import { button, element, nameOf, number } from './dom.js'
import { failure } from './notice.js'
import { put } from './records.js'
import { field, valueField } from './value-field.js'

const drafts = new Map() // what was typed and not saved, by key, should the user look at something else meanwhile

addEventListener('beforeunload', event => drafts.size && event.preventDefault())

/**
 * @param key undefined for one that the user names
 * @param current the record that is there; null for none
 * @param done called with the key once it is written
 */
export function editor({ key, folder, current, done, cancel }) {
  let seen = current
  const value = valueField(current, drafts.get(key), typed => drafts.set(key, typed))
  const name = element('input', { id: 'name', required: true, spellcheck: 'false', autocomplete: 'off', oninput: forget })
  name.value = toText(folder) ?? ''
  const type = element('input', { id: 'type', spellcheck: 'false', autocomplete: 'off' })
  type.value = current?.type ?? 'text/plain; charset=utf-8'
  const ttl = element('input', { id: 'ttl', placeholder: 'never, or 30s, 10m, 24h', pattern: '[0-9]+(ms|s|m|h)', autocomplete: 'off' })
  const save = element('button', { class: 'primary' }, 'Save')
  const trouble = element('div')

  async function submit(event) {
    event.preventDefault()
    save.disabled = true
    trouble.replaceChildren()
    try {
      const written = key ?? fromText(name.value)
      const time = seen?.ttl || seen?.lease ? 'keep' : ttl.value
      const mine = await value.read()
      const { conflict } = await put(written, seen?.revision ?? 0, mine, type.value, time)
      if (conflict === undefined) {
        drafts.delete(key)
        done(written)
      } else {
        showConflict(conflict, typeof mine === 'string' ? utf8(mine) : mine)
      }
    } catch (problem) {
      trouble.replaceChildren(failure(problem))
    } finally {
      save.disabled = false
    }
  }

  /** Shows both versions. What the user has seen now may be replaced. */
  function showConflict(theirs, bytes) {
    const mine = { key: key ?? '', text: toText(fromBytes(bytes)), bytes: () => bytes, type: type.value }
    seen = theirs
    save.textContent = theirs ? 'Replace it with mine' : 'Create it again'
    trouble.replaceChildren(element('div', { class: 'notice failure', role: 'alert' },
      element('strong', null, key === undefined ? 'There is such a key already' : 'Somebody else has changed this meanwhile'),
      element('p', null, 'Nothing was saved. Yours is below.', !theirs && ' It was deleted.'),
      button(theirs ? 'Keep theirs' : 'Leave it deleted', stop)),
    theirs ? difference([theirs, mine], [`Theirs, revision ${number(theirs.revision)}`, 'Yours']) : '')
  }

  /** Another key is another record. */
  function forget() {
    seen = null
    save.textContent = 'Save'
    trouble.replaceChildren()
  }

  function stop() {
    drafts.delete(key)
    cancel()
  }

  const form = element('form', {
    class: 'editor',
    onsubmit: submit,
    onkeydown: event => {
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) form.requestSubmit()
    },
  },
  element('h1', null, key === undefined ? 'New key' : nameOf(key)),
  trouble,
  key === undefined && field('Key', name),
  value.value,
  value.hint,
  element('div', { class: 'fields' }, value.file, field('Type', type), !current && field('Ends after', ttl)),
  element('div', { class: 'buttons' }, save, button('Cancel', stop), value.indent, element('span', { class: 'hint' }, 'Ctrl+Enter saves')))

  return { element: form, focus: () => (key === undefined ? name.focus() : value.focus()) }
}
