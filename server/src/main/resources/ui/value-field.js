// The fields for a value: text to type, or a file to take, and its content type.

import { button, element, size } from './dom.js'
import { formatJson } from './json.js'

const TEXT = 'text/plain; charset=utf-8'

const looksLikeJson = text => /^\s*[[{]/.test(text)

export const field = (label, input) => element('div', { class: 'field' }, element('label', { for: input.id }, label), input)

/**
 * @param content the record to begin with; null for nothing
 * @param draft text that was typed before and not saved
 * @param onText called with the text whenever somebody has changed it
 */
export function valueField(content, draft, onText) {
  const isText = content === null || content.text !== null
  const original = content?.text ?? ''
  const lineEnd = original.includes('\r\n') ? '\r\n' : '\n' // a text area has the second alone
  const area = element('textarea', { id: 'value', rows: '14', spellcheck: 'false', oninput: changed })
  const file = element('input', { type: 'file', id: 'file', onchange: changed })
  const type = element('input', { id: 'type', spellcheck: 'false', autocomplete: 'off', oninput: () => (isTypeEntered = true) })
  let isTypeEntered = false
  const hint = element('p', { class: 'hint', role: 'status' })
  const indent = button('Indent', () => {
    area.value = formatJson(area.value) ?? area.value
    changed()
  }, { hidden: !looksLikeJson(original) })

  area.value = original
  if (text() !== original) hint.textContent = 'It has several kinds of line ends. Saving makes them alike.'
  if (draft !== undefined) area.value = draft
  suggestType()

  function text() {
    return area.value.replaceAll('\n', lineEnd)
  }

  function changed() {
    const [chosen] = file.files
    area.disabled = chosen !== undefined
    hint.textContent = chosen ? `The file's ${size(chosen.size)} become the value.` : jsonMistake()
    if (!chosen) onText(area.value)
    suggestType()
  }

  /** The content type follows the value, until the user enters one. */
  function suggestType() {
    if (isTypeEntered) return
    const [chosen] = file.files
    if (chosen) type.value = chosen.type || 'application/octet-stream'
    else type.value = content && (isText || !area.value) ? content.type : TEXT
  }

  function jsonMistake() {
    if (!looksLikeJson(original) || !area.value) return ''
    try {
      JSON.parse(area.value)
      return ''
    } catch (mistake) {
      return `This is no valid JSON: ${mistake.message}`
    }
  }

  return {
    value: field(isText ? 'Value' : `Value: ${size(content.bytes().length)} that are no text. They stay unless you type or choose a file`, area),
    hint,
    indent,
    file: field('or a file', file),
    type: field('Type', type),
    focus: () => area.focus(),
    /** For the controls on which `readOnly` has no effect. */
    freeze: isFrozen => (file.disabled = indent.disabled = isFrozen),
    /** The `content`, which is text or bytes, and its `type`. */
    async read() {
      const [chosen] = file.files
      if (chosen) return { type: type.value, content: new Uint8Array(await chosen.arrayBuffer()) }
      return { type: type.value, content: isText || area.value ? text() : content.bytes() }
    },
  }
}
