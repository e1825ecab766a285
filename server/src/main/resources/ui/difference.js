// How two records differ, also in what lines do not show.

import { fromBytes } from './bytes.js'
import { element, size } from './dom.js'
import { sideBySide } from './lines.js'
import { note } from './notice.js'
import { jsonOf, oneOf, valueOf } from './value.js'

const lineEnds = text => [/\r\n/.test(text) && 'CRLF', /(?<!\r)\n/.test(text) && 'LF'].filter(Boolean)
const has = pattern => ({ text }) => (pattern.test(text) ? 'yes' : 'no')

export const isSame = (a, b) => a && b && fromBytes(a.bytes()) === fromBytes(b.bytes())

/**
 * @param both the older and the newer record; null for none
 * @param names their headings
 */
export function difference(both, names) {
  /** Tells how a property has changed, if both records have it. */
  function trait(name, of) {
    const [x, y] = both.map(record => record && of(record))
    return x && y && x !== y ? note(`${name}: ${x} → ${y}`) : null
  }
  const heads = element('div', { class: 'pair' }, names.map((name, i) => element('h2', null, i ? '+ ' : '− ', name)))
  let content
  if (isSame(...both)) {
    content = [heads, note('The values are the same.')]
  } else if (both.every(record => record?.text !== null)) {
    content = [
      trait('Line ends', ({ text }) => lineEnds(text).join(' and ')),
      trait('Last line break', has(/\n$/)),
      trait('Byte order mark', has(/^\ufeff/)),
      texts(both.map(record => record?.text.replace(/^\ufeff/, '') ?? ''), heads),
    ]
  } else {
    content = [note('The bytes differ.'), trait('Size', record => size(record.bytes().length)), heads,
      element('div', { class: 'pair' }, both.map(record => element('div', null, record && valueOf(record))))]
  }
  return element('div', { class: 'difference' }, trait('Type', record => record.type), content)
}

function texts(raw, heads) {
  const end = raw.some(text => lineEnds(text).length > 1) ? '\n' : /\r?\n/ // where ends are mixed, each CR is marked
  const split = text => text.split(end).filter((line, i, all) => line || i < all.length - 1)
  const compare = (sides, hint) => element('div', null, hint, heads, sideBySide(...sides.map(split)))
  const json = raw.map(jsonOf)
  if (json.includes(null)) return compare(raw)
  const forms = [['JSON', () => compare(json, 'Formatted; Text shows the white space.')], ['Text', () => compare(raw)]]
  const isTextBetter = json[0] === json[1] || raw.every(text => text.trim().includes('\n'))
  return oneOf(isTextBetter ? forms.reverse() : forms)
}
