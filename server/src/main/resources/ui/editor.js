// Writes a record: a new one, or over the one that the user has seen. Never over somebody else's change.

import { fromBytes, fromText, toText, utf8 } from './bytes.js'
import { difference } from './difference.js'
import { button, element, nameOf, number } from './dom.js'
import { ask, failure } from './notice.js'
import { put } from './records.js'
import { field, valueField } from './value-field.js'

const drafts = new Map() // by key: unsaved `text`, and the `base` that Save may replace

addEventListener('beforeunload', event => drafts.size && event.preventDefault())

/**
 * @param key undefined for one that the user names
 * @param current the record that is there; null for none
 * @param done called with the key once it is written
 */
export function editor({ key, folder, current, done, cancel }) {
  const { base, text } = drafts.get(key) ?? { base: current }
  const value = valueField(base, text, typed => drafts.set(key, { base, text: typed }))
  const name = element('input', { id: 'name', required: true, spellcheck: 'false', autocomplete: 'off', oninput: () => trouble.replaceChildren() })
  name.value = toText(folder) ?? ''
  const ttl = element('input', { id: 'ttl', placeholder: 'never, or 30s, 1h30m, 7d', autocomplete: 'off' })
  const save = element('button', { class: 'primary' }, 'Save')
  const trouble = element('div')

  function submit(event) {
    event.preventDefault()
    write(key ?? fromText(name.value), base)
  }

  /** @param seen the record that may be replaced; null for none */
  async function write(written, seen) {
    if (save.disabled) return // Ctrl+Enter submits all the same
    save.disabled = true
    trouble.replaceChildren()
    try {
      const time = ttl.value || (seen?.ttl || seen?.lease ? 'keep' : '')
      const { content, type } = await value.read()
      const { conflict } = await put(written, seen?.revision ?? 0, content, type, time)
      if (conflict === undefined) {
        drafts.delete(key)
        done(written)
      } else {
        const bytes = typeof content === 'string' ? utf8(content) : content
        showConflict(conflict, { key: written, text: toText(fromBytes(bytes)), bytes: () => bytes, type })
      }
    } catch (problem) {
      trouble.replaceChildren(failure(problem))
    } finally {
      save.disabled = false
    }
  }

  // Each button asks first, as a repeated tap can hit it.
  function showConflict(theirs, mine) {
    async function overrule() {
      const agreed = theirs
        ? ask(`Replace revision ${number(theirs.revision)}?`, 'Their change is overwritten with yours.', 'Replace')
        : ask('Create this key again?', ttl.value ? `It expires after ${ttl.value}.` : 'It will not expire.', 'Create')
      if (await agreed) write(mine.key, theirs)
    }
    trouble.replaceChildren(element('div', { class: 'notice failure', role: 'alert' },
      element('strong', null, key === undefined ? 'There is such a key already' : 'Somebody else has changed this meanwhile'),
      element('p', null, 'Nothing was saved. Yours is below.', !theirs && ' It was deleted.'),
      element('div', { class: 'buttons' },
        button(theirs ? 'Keep theirs' : 'Leave it deleted', async () => await ask('Discard your change?', '', 'Discard') && stop()),
        button(theirs ? 'Replace it with mine' : 'Create it again', overrule, { class: 'danger' }))),
    theirs ? difference([theirs, mine], [`Theirs, revision ${number(theirs.revision)}`, 'Yours']) : '')
    trouble.firstChild.scrollIntoView({ block: 'nearest' })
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
  element('div', { class: 'fields' }, value.file, value.type, !base && field('Ends after', ttl)),
  element('div', { class: 'buttons' }, save, button('Cancel', stop), value.indent, element('span', { class: 'hint' }, 'Ctrl+Enter saves')))

  return { element: form, focus: () => (key === undefined ? name.focus() : value.focus()) }
}
