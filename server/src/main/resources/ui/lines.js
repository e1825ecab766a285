// Lines side by side. Large values are drawn in parts, or they would freeze the page.

import { fromText } from './bytes.js'
import { diff } from './diff.js'
import { button, element, nameOf, number } from './dom.js'

const SIGNS = { removed: '−', added: '+', equal: ' ' }
const MOST_ROWS = 200
const MOST_TEXT = 20_000

export function sideBySide(a, b) {
  const hint = element('p', { hidden: true }, 'Too much differs for an exact comparison: equal parts may be marked too.')
  const onCoarse = () => { hint.hidden = false }
  const rows = [] // the index on each side, or -1
  let [i, j] = [0, 0]
  for (const [start, endI, , endJ] of [...diff(a, b, 2_000, onCoarse), [a.length]]) {
    while (i < start) rows.push([i++, j++])
    while (i < endI || j < endJ) rows.push([i < endI ? i++ : -1, j < endJ ? j++ : -1])
  }
  const isFar = at => rows.slice(Math.max(0, at - 3), at + 4).every(([i, j]) => a[i] === b[j])
  const more = (at, end, folds) => folded(`${number(end - at)} ${folds ? 'more' : 'equal'} lines`, () => draw(at, end, folds))

  function draw(at, end, folds) {
    const nodes = []
    for (let text = 0; at < end && nodes.length < MOST_ROWS && text < MOST_TEXT; at++) {
      const from = at
      while (folds && at + 1 < end && isFar(at) && isFar(at + 1)) at++
      nodes.push(at > from ? more(from, at + 1) : element('div', { class: 'pair' }, row(...rows[at])))
      text += nodes.at(-1).textContent.length
    }
    return [nodes, at < end && more(at, end, folds)]
  }

  function row(i, j) {
    if (i < 0) return [element('p'), line('added', j, short(b[j]), 'ins')]
    if (j < 0) return line('removed', i, short(a[i]), 'del')
    if (a[i] === b[j]) {
      const twin = line('equal', i, short(a[i]))
      twin.ariaHidden = !twin.querySelector('button')
      return [twin, line('equal', j, short(a[i]))]
    }
    // Long words, as in Base64, are compared by character.
    const word = /[\p{L}\d]{30}/u.test(a[i]) ? /./gsu : /[\p{L}\d]+|./gsu
    const sides = [a[i], b[j]].map(text => text.match(word) ?? [])
    const hunks = diff(...sides, 300, onCoarse)
    const [old, fresh] = sides.map((words, side) => {
      let at = 0
      const upTo = (end, show) => short(words.slice(at, at = end).join(''), show)
      return [hunks.map(hunk => hunk.slice(2 * side)).map(([from, to]) =>
        [upTo(from), to > from && element(side ? 'ins' : 'del', null, upTo(to, text => nameOf(fromText(text))))]), upTo()]
    })
    return [line('removed', i, old), line('added', j, fresh)]
  }

  return [hint, element('div', { class: 'lines' }, draw(0, rows.length, true))]
}

const line = (kind, at, content, tag = 'span') => element('p', { class: kind },
  element('span', { role: 'img', 'aria-label': `${kind} line ${at + 1}` }, `${at + 1} ${SIGNS[kind]}`), element(tag, null, content))

function short(text, show = String, edge = 150) {
  const all = [...text]
  const part = (from, to) => all.slice(from, to).join('')
  return all.length < 3 * edge ? show(text) : [show(part(0, edge)),
    folded(`${number(all.length - 2 * edge)} characters`, () => short(part(edge, -edge), show, 3 * edge)), show(part(-edge))]
}

const folded = (label, make) => button(`… ${label}`, ({ target }) => {
  const shown = element('span', { tabindex: '-1' }, make())
  target.replaceWith(shown)
  shown.focus({ preventScroll: true })
})
