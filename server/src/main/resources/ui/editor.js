// Writes a record: a new one, or over the one that the user has seen. Never over another change.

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
 * @param close called with the key once it is written, or with `key` if the user gives up
 */
export function editor({ key, folder, current, close }) {
  const { base, text } = drafts.get(key) ?? { base: current }
  const value = valueField(base, text, typed => drafts.set(key, { base, text: typed }))
  const name = element('input', { id: 'name', spellcheck: 'false', autocomplete: 'off', oninput: checkName })
  name.value = toText(folder) ?? ''
  const ttl = element('input', { id: 'ttl', placeholder: 'never, or 30s, 1h30m, 7d', autocomplete: 'off' })
  const keys = element('span', { class: 'hint' }, 'Ctrl+Enter saves')
  const trouble = element('div')
  let sent // the arguments of `put`, until it is known what became of it
  let isFinished = false

  function checkName() {
    name.setCustomValidity(/(^|\/)\s*$/.test(name.value) ? `Enter a name for the key${name.value.includes('/') ? ' after the last /' : ''}.` : '')
    trouble.replaceChildren()
  }

  function submit(event) {
    event.preventDefault()
    write(key ?? fromText(name.value), base)
  }

  /** @param seen the record that may be replaced; null for none */
  async function write(written, seen) {
    const { content, type, problem } = await value.read().catch(thrown => ({ problem: thrown }))
    if (isFinished) return // the form stays until the record has been read
    if (problem) return showTrouble(failure({ title: 'Not saved: the file cannot be read', message: problem.message }))
    if (sent) return put(...sent)
    setSent(['save', written, seen?.revision ?? 0, content, type, ttl.value || (seen?.ttl || seen?.lease ? 'keep' : '')])
    trouble.replaceChildren()
    const result = await put(...sent)
    setSent(undefined)
    if (result?.refusal) {
      const bytes = typeof content === 'string' ? utf8(content) : content
      showConflict(result.conflict, { key: written, text: toText(fromBytes(bytes)), bytes: () => bytes, type })
    } else if (result) {
      finish(written)
    }
  }

  /** What has been sent cannot be edited, so that Save retries exactly that write. */
  function setSent(write) {
    sent = write
    for (const input of form.querySelectorAll('input, textarea')) input.readOnly = Boolean(sent)
    value.freeze(Boolean(sent))
    keys.textContent = sent ? 'Read-only until the outcome is known, or dismissed' : 'Ctrl+Enter saves'
  }

  function showTrouble(notice, more = '') {
    trouble.replaceChildren(notice, more)
    Object.assign(notice, { tabIndex: -1, ariaLabel: notice.firstChild.textContent })
    notice.focus({ preventScroll: true })
    notice.scrollIntoView({ block: 'center' })
  }

  // Each button asks first, as a repeated tap can hit it.
  function showConflict(stored, mine) {
    async function overrule() {
      const agreed = stored
        ? ask(`Replace revision ${number(stored.revision)}?`, 'It is overwritten with your edit.', 'Replace')
        : ask('Create this key again?', ttl.value ? `It expires after ${ttl.value}.` : 'It will not expire.', 'Create')
      if (await agreed) write(mine.key, stored)
    }
    showTrouble(element('div', { class: 'notice failure', role: 'alert' },
      element('strong', null, key === undefined ? 'There is such a key already' : `It was ${stored ? 'changed' : 'deleted'} after you began to edit`),
      element('p', null, 'Your edit is below, and is not saved.'),
      element('div', { class: 'buttons' },
        button(stored ? 'Keep what is stored' : 'Leave it deleted', async () => await ask('Discard your edit?', '', 'Discard') && finish(key)),
        button(stored ? 'Replace it with mine' : 'Create it again', overrule, { class: 'danger' }))),
    stored ? difference([stored, mine], [`Stored, revision ${number(stored.revision)}`, 'Your edit']) : '')
  }

  async function cancel() {
    const text = 'It cannot be taken back, and may be saved even if you close the editor. Its report stays at the foot of the page.'
    if (!sent || await ask('This write has been sent', text, 'Close the editor', 'Stay')) finish(key)
  }

  function finish(written) {
    if (isFinished) return
    isFinished = true
    drafts.delete(key)
    if (form.isConnected) close(written)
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
  element('div', { class: 'fields' }, value.file, value.type, !base && field('Expires after', ttl)),
  element('div', { class: 'buttons' }, element('button', { class: 'primary' }, 'Save'), button('Cancel', cancel), value.indent, keys))
  checkName()

  return { element: form, focus: () => (key === undefined ? name.focus() : value.focus()) }
}
