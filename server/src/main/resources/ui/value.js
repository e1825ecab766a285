// A value as text, JSON, an image or bytes: whatever it can be.

import { button, element, size } from './dom.js'
import { formatJson } from './json.js'

const MOST_TEXT = 100_000 // more takes a browser long to lay out
const MOST_BYTES = 4_096
const ROW = 16

const SIGNATURES = [['image/png', '\x89PNG'], ['image/jpeg', '\xff\xd8\xff'], ['image/gif', 'GIF8'], ['image/webp', 'RIFF']]

/** The type of an image, also of one that was stored without a type; undefined for everything else. */
function imageType({ type, bytes }) {
  if (/^image\/[\w.+-]+$/.test(type)) return type
  const start = String.fromCharCode(...bytes().subarray(0, 4))
  return SIGNATURES.find(([, signature]) => start.startsWith(signature))?.[0]
}

export const jsonOf = text => (/^\s*[[{]/.test(text) ? formatJson(text) : null)

export function valueOf(record) {
  const image = imageType(record)
  const json = jsonOf(record.text)
  return oneOf([
    image && ['Image', () => picture(record, image)],
    json !== null && ['JSON', () => text(json)],
    record.text !== null && ['Text', () => text(record.text)],
    ['Bytes', () => dump(record.bytes())],
  ].filter(Boolean), button('Download', () => download(record), { class: 'plain' }))
}

/** Shows the first of `[name, make]`, and buttons for all. */
export function oneOf(forms, more) {
  const content = element('div', { class: 'content' })
  const choices = forms.map(([name, make]) => button(name, () => choose(name, make)))
  function choose(name, make) {
    for (const choice of choices) choice.setAttribute('aria-pressed', choice.textContent === name)
    content.replaceChildren(make())
  }
  choose(...forms[0])
  return element('div', { class: 'value' },
    element('div', { class: 'forms', role: 'group', 'aria-label': 'Show the value as' }, choices, more),
    content)
}

/** Text in a box that can be scrolled with the keyboard. */
function text(whole) {
  const box = element('pre', { tabindex: '0', role: 'region', 'aria-label': 'Value' }, whole.slice(0, MOST_TEXT))
  if (whole === '') box.append(element('span', { class: 'hint' }, '(empty)'))
  if (whole.length <= MOST_TEXT) return box
  const more = button(`Show all ${size(whole.length)}`, () => {
    box.textContent = whole
    more.remove()
  })
  return element('div', null, box, more)
}

function dump(bytes) {
  const rows = []
  for (let at = 0; at < Math.min(bytes.length, MOST_BYTES); at += ROW) {
    const row = [...bytes.subarray(at, at + ROW)]
    const digits = row.map(byte => byte.toString(16).padStart(2, '0')).join(' ')
    const letters = row.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '·')).join('')
    rows.push(`${at.toString(16).padStart(6, '0')}  ${digits.padEnd(3 * ROW)} ${letters}`)
  }
  const rest = bytes.length - MOST_BYTES
  return element('div', null,
    element('pre', { class: 'dump', tabindex: '0', role: 'region', 'aria-label': 'Bytes' }, rows.join('\n')),
    rest > 0 && element('p', { class: 'hint' }, `and ${size(rest)} more, which a download has`))
}

/** Nothing in an image runs or loads anything: browsers see to that for the img element, and the page's policy elsewhere. */
function picture(record, type) {
  const url = URL.createObjectURL(new Blob([record.bytes()], { type }))
  const done = () => URL.revokeObjectURL(url)
  const image = element('img', {
    src: url,
    alt: 'The value',
    onload: done,
    onerror: () => {
      done()
      image.replaceWith(element('p', { class: 'notice' }, 'This is no image that the browser can show.'))
    },
  })
  return image
}

function download(record) {
  const url = URL.createObjectURL(new Blob([record.bytes()], { type: 'application/octet-stream' }))
  const name = record.key.slice(record.key.lastIndexOf('/') + 1).replace(/[^\w.-]/g, '_') || 'value'
  element('a', { href: url, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(url), 60_000)
}
