// Elements and text. Keys and values come from anybody: they only ever become text nodes.

import { toText } from './bytes.js'

const SHAPES = ['svg', 'path']

/** Creates an element. `onclick` and the like are listeners, everything else is an attribute. */
export function element(tag, attributes, ...children) {
  const node = SHAPES.includes(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag)
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith('on')) node.addEventListener(name.slice(2), value)
    else if (value !== undefined && value !== null && value !== false) node.setAttribute(name, value === true ? '' : value)
  }
  node.append(...children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false))
  return node
}

/** Replaces what is in a node, unless it is the same: then focus stays where it is, and no screen reader says it again. */
export function update(node, ...children) {
  const next = element(node.tagName, null, children)
  const isSame = next.childNodes.length === node.childNodes.length
    && [...next.childNodes].every((child, i) => child.isEqualNode(node.childNodes[i]))
  if (!isSame) node.replaceChildren(...next.childNodes)
}

/** Like `update`, but changes only what differs, so focus and selection stay. Items of a list need an id. Listeners are not renewed. */
export function patch(node, ...children) {
  const next = [...element('div', null, children).childNodes]
  for (const old of [...node.children]) if (old.id && !next.some(child => child.id === old.id)) old.remove()
  next.forEach((child, i) => {
    const old = node.childNodes[i]
    if (!old || (old.id || '') !== (child.id || '')) node.insertBefore(child, old ?? null)
    else if (old.nodeName !== child.nodeName) old.replaceWith(child)
    else if (old.isEqualNode(child)) return
    else if (old instanceof Text) old.data = child.data
    else {
      for (const name of old.getAttributeNames()) if (!child.hasAttribute(name)) old.removeAttribute(name)
      for (const { name, value } of child.attributes) old.setAttribute(name, value)
      patch(old, ...child.childNodes)
    }
  })
  while (node.childNodes.length > next.length) node.lastChild.remove()
}

export const button = (label, onclick, attributes) => element('button', { type: 'button', onclick, ...attributes }, label)

// What cannot be seen, or has the text around it run the other way. Joiners are part of words and of emoji.
const UNSEEN = /^ +| +$|(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Co}\p{Cn}\p{Zl}\p{Zp}]|(?! )\p{Zs}/gu

// A browser needs 20 s to lay out an element for each byte of a long binary key. What follows so many parts is marked as one.
const MOST_PARTS = 200

/** A key, or a part of one, as people can read it and tell it from others. */
export function nameOf(key) {
  const name = element('bdi', { class: 'name' })
  const escape = text => name.append(element('span', { class: 'escape' }, text))
  const text = toText(key)
  if (text === '') escape('(no name)')
  let shown = 0
  const whole = text ?? key
  const unseen = text === null ? /[^\x20-\x7e]/g : UNSEEN
  /** @type {(found: string) => string} */
  const visible = found => {
    const code = (found.codePointAt(0) ?? 0).toString(16)
    if (found[0] === ' ') return '␣'.repeat(found.length)
    return text === null ? `\\x${code.padStart(2, '0')}` : `\\u{${code}}`
  }
  for (const match of whole.matchAll(unseen)) {
    name.append(whole.slice(shown, match.index))
    if (name.childNodes.length > MOST_PARTS) {
      escape(whole.slice(match.index).replace(unseen, visible))
      return name
    }
    escape(visible(match[0]))
    shown = match.index + match[0].length
  }
  name.append(whole.slice(shown))
  return name
}

const numbers = new Intl.NumberFormat('en')
export const number = value => numbers.format(value)
export const keyCount = count => `${number(count)} ${count === 1 ? 'key' : 'keys'}`

export function size(bytes) {
  if (bytes < 1024) return `${bytes} ${bytes === 1 ? 'byte' : 'bytes'}`
  const power = Math.min(4, Math.floor(Math.log2(bytes) / 10))
  return `${(bytes / 1024 ** power).toFixed(1)} ${' KMGT'[power]}iB`
}

/** A measured figure, with no more digits than matter. */
export const rounded = value => number(value < 10 ? Number(value.toPrecision(2)) : Math.round(value))

/** A measured time. */
export const seconds = value => (value && value < 1 ? `${rounded(value * 1000)} ms` : value < 100 ? `${rounded(value)} s` : duration(value * 1000))

/** The time of day in 24 hours, which is short enough for an axis. */
export const clock = (when, hasSeconds) => new Date(when).toTimeString().slice(0, hasSeconds ? 8 : 5)

/** The same, with the day if that is not today. */
export function moment(when, hasSeconds) {
  const day = new Date(when).toLocaleDateString()
  return `${day === new Date().toLocaleDateString() ? '' : `${day} `}${clock(when, hasSeconds)}`
}

/** A duration of the API, such as 29962ms, in the largest unit that suits it. */
export function duration(text) {
  const seconds = parseInt(text, 10) / 1000
  if (seconds < 100) return `${Math.round(seconds)} s`
  if (seconds < 6000) return `${Math.round(seconds / 60)} min`
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`
}

/** When a record was written: the time of today, or the day. */
export function time(iso) {
  if (!iso) return ''
  const then = new Date(iso)
  const isToday = then.toDateString() === new Date().toDateString()
  return element(
    'time',
    { datetime: iso, title: then.toLocaleString() },
    isToday ? clock(then, true) : then.toLocaleDateString())
}
