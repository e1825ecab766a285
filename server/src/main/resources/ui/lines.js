// Lines side by side. Large values are drawn in parts, or they would freeze the page.

import { fromText } from './bytes.js'
import { diff } from './diff.js'
import { button, element, nameOf, number } from './dom.js'

const SIGNS = { removed: '−', added: '+', equal: ' ' }
const CONTEXT = 3 // equal lines beside a change
const MOST_LINE_EDITS = 2_000
const MOST_WORD_EDITS = 300
const MOST_ROWS = 200
const MOST_TEXT = 20_000
const NONE = -1

export function sideBySide(a, b) {
  const hint = element('p', { hidden: true }, 'Too much differs for an exact comparison: equal parts may be marked too.')
  const onCoarse = () => { hint.hidden = false }
  const rows = pairs(diff(a, b, MOST_LINE_EDITS, onCoarse), a.length)
  const isFarFromChange = at => rows.slice(Math.max(0, at - CONTEXT), at + CONTEXT + 1).every(([i, j]) => a[i] === b[j])
  const more = (at, end, folds) => folded(`${number(end - at)} ${folds ? 'more' : 'equal'} ${end - at === 1 ? 'line' : 'lines'}`, () => draw(at, end, folds))

  /** @param folds whether equal lines are left out */
  function draw(at, end, folds) {
    const nodes = []
    for (let text = 0; at < end && nodes.length < MOST_ROWS && text < MOST_TEXT; at++) {
      const from = at
      while (folds && at + 1 < end && isFarFromChange(at) && isFarFromChange(at + 1)) at++
      nodes.push(at > from ? more(from, at + 1, false) : element('div', { class: 'pair' }, row(...rows[at])))
      text += nodes.at(-1).textContent.length
    }
    return [nodes, at < end && more(at, end, folds)]
  }

  function row(i, j) {
    if (i === NONE) return [element('p'), line('added', j, short(b[j]), 'ins')]
    if (j === NONE) return line('removed', i, short(a[i]), 'del')
    if (a[i] === b[j]) {
      const left = line('equal', i, short(a[i]))
      left.ariaHidden = !left.querySelector('button') // a screen reader says it once
      return [left, line('equal', j, short(b[j]))]
    }
    const word = /[\p{L}\d]{30}/u.test(a[i]) ? /./gsu : /[\p{L}\d]+|./gsu // Base64 has no words
    const [old, fresh] = [a[i], b[j]].map(text => text.match(word) ?? [])
    const hunks = diff(old, fresh, MOST_WORD_EDITS, onCoarse)
    return [line('removed', i, marked(old, hunks, 'del')), line('added', j, marked(fresh, hunks.map(hunk => hunk.slice(2)), 'ins'))]
  }

  return [hint, element('div', { class: 'lines' }, draw(0, rows.length, true))]
}

/** For each row the index of its line on the left and on the right. */
function pairs(hunks, linesOnLeft) {
  const rows = []
  let [i, j] = [0, 0]
  for (const [start, endI, , endJ] of hunks) {
    while (i < start) rows.push([i++, j++])
    while (i < endI || j < endJ) rows.push([i < endI ? i++ : NONE, j < endJ ? j++ : NONE])
  }
  while (i < linesOnLeft) rows.push([i++, j++])
  return rows
}

/** Words, with the ranges `[from, to]` in a tag. Invisible characters show there. */
function marked(words, ranges, tag) {
  const text = (from, to) => words.slice(from, to).join('')
  const parts = []
  let at = 0
  for (const [from, to] of ranges) {
    parts.push(short(text(at, from)), to > from && element(tag, null, short(text(from, to), part => nameOf(fromText(part)))))
    at = to
  }
  return [parts, short(text(at))]
}

const line = (kind, at, content, tag = 'span') => element('p', { class: kind },
  element('span', { role: 'img', 'aria-label': `${kind} line ${at + 1}` }, `${at + 1} ${SIGNS[kind]}`), element(tag, null, content))

/** The edges of a long text, and a button for what is between them. */
function short(text, show = String, edge = 150) {
  const all = [...text]
  if (all.length < 3 * edge) return show(text)
  const part = (from, to) => all.slice(from, to).join('')
  const between = folded(`${number(all.length - 2 * edge)} characters`, () => short(part(edge, -edge), show, 3 * edge))
  return [show(part(0, edge)), between, show(part(-edge))]
}

const folded = (label, make) => button(`… ${label}`, ({ target }) => {
  const shown = element('span', { tabindex: '-1' }, make())
  target.replaceWith(shown)
  shown.focus({ preventScroll: true })
})
