// How two records differ, also in what lines do not show.

import { fromBytes } from './bytes.js'
import { element, size } from './dom.js'
import { sideBySide } from './lines.js'
import { jsonOf, oneOf, valueOf } from './value.js'

const lineEnds = text => [/\r\n/.test(text) && 'CRLF', /(?<!\r)\n/.test(text) && 'LF'].filter(Boolean).join(' and ')
const has = pattern => text => (pattern.test(text) ? 'yes' : 'no')
const TRAITS = [['Line ends', lineEnds], ['Last line break', has(/\n$/)], ['Byte order mark', has(/^\ufeff/)]]
const note = text => element('p', { class: 'notice' }, text)

export const isSame = (a, b) => a && b && fromBytes(a.bytes()) === fromBytes(b.bytes())

/** @param both null for no record */
export function difference(both, names) {
  function trait(name, of) {
    const [x, y] = both.map(record => record && of(record))
    return x && y && x !== y ? note(`${name}: ${x} → ${y}`) : null
  }
  const heads = element('div', { class: 'pair' }, names.map((name, i) => element('h2', null, i ? '+ ' : '− ', name)))
  return element('div', { class: 'difference' },
    trait('Type', record => record.type),
    isSame(...both) ? [heads, note('The values are the same.')]
    : both.every(record => record?.text !== null)
      ? [TRAITS.map(([name, of]) => trait(name, record => of(record.text))), texts(both, heads)]
      : [note('The bytes differ.'), trait('Size', record => size(record.bytes().length)), heads,
        element('div', { class: 'pair' }, both.map(record => element('div', null, record && valueOf(record))))])
}

function texts(both, heads) {
  const raw = both.map(record => record?.text.replace(/^\ufeff/, '') ?? '')
  const end = raw.some(text => lineEnds(text).includes(' ')) ? '\n' : /\r?\n/ // mixed ends are marked
  const split = text => text.split(end).filter((line, i, all) => line || i < all.length - 1)
  const form = (sides, hint) => () => element('div', null, hint, heads, sideBySide(...sides.map(split)))
  const json = raw.map(jsonOf)
  if (json.includes(null)) return form(raw)()
  const forms = [['JSON', form(json, 'Formatted; Text shows the white space.')], ['Text', form(raw)]]
  return oneOf(json[0] === json[1] || raw.every(text => text.trim().includes('\n')) ? forms.reverse() : forms)
}
