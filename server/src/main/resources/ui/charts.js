// A column for each member and a row for each figure, with one time axis and one cursor.

import { chart, FIGURES, topOf, valueOf } from './chart.js'
import { clock, element, number, patch, seconds } from './dom.js'
import { HOUR, past, readPast } from './past.js'
import { seldom, state } from './pulse.js'

const MOODS = { leader: 'good', follower: 'good', learner: 'busy', observer: 'good', unreachable: 'bad' }
const MINUTE = 60_000
const SPANS = [2, 4, 6, 10, 20, 30, 40].map(minutes => minutes * MINUTE) // the axis grows with the history
const NARROW = matchMedia('(max-width: 50rem)') // then labels stand above their rows
const LABEL_PIXELS = 180
const COLUMN_PIXELS = 98
const MOST_LEADERS = 8

export function chartsPart() {
  const caption = element('p', { class: 'hint' })
  const grid = element('div', {
    onpointermove: aim, onpointerleave: leave,
    onpointerdown: () => (before = pointed), onpointercancel: () => point(before), // a finger that scrolls leaves the cursor where it was
  })
  // A real slider has all the keys, and the gestures of screen readers.
  const slider = element('input', {
    type: 'range', 'aria-label': 'Time in the charts',
    onfocus: () => point(pointed ?? past.points.at(-1)),
    oninput: () => point(past.points.find(({ number }) => number >= slider.value)),
    onblur: () => point(),
  })
  const resizes = new ResizeObserver(() => requestAnimationFrame(draw))
  let frame
  let pointed
  let before
  let failed

  const read = seldom(async () => {
    failed = await readPast().catch(problem => problem)
    draw()
  })

  function aim({ target, clientX, type }) {
    const box = target.closest('.chart')?.getBoundingClientRect()
    if (!box) return type === 'click' && target !== slider && point()
    const time = frame.start + frame.span * (clientX - box.left) / box.width
    point(past.points.reduce((a, b) => (Math.abs(a.time - time) < Math.abs(b.time - time) ? a : b)))
  }

  function leave({ pointerType }) {
    if (pointerType === 'mouse' && document.activeElement !== slider) point()
  }

  function point(next) {
    if (next === pointed) return
    pointed = next
    draw()
  }

  function draw() {
    if (!state.cluster) return
    const { members } = state.cluster
    const { points, leaders } = past
    const [first, last] = [points[0], points.at(-1)]
    if (pointed && !points.includes(pointed)) pointed = first
    const minute = Math.ceil(last?.time / MINUTE) * MINUTE // a short axis ends on one, as its labels have no seconds
    const span = SPANS.find(millis => millis >= minute - first?.time) ?? HOUR
    frame = { points, leaders, pointed, span, start: (span < HOUR ? minute : last?.time) - span }
    const width = grid.clientWidth - (NARROW.matches ? 0 : LABEL_PIXELS)
    const bands = Math.ceil(members.length / Math.max(1, Math.floor(width / COLUMN_PIXELS)))
    const columns = Math.ceil(members.length / bands)
    grid.style.setProperty('--columns', columns)
    grid.className = pointed ? 'is-pointed' : ''
    patch(grid, Array.from({ length: bands }, (_, i) => band(members.slice(i * columns, (i + 1) * columns), frame)), last ? legend(frame, members) : '')
    patch(caption, failed ? `No new figures: ${failed.message}` : !last ? 'The first figures come 10 seconds after a node has started.'
      : `Figures since ${clock(first.time)}${last.time - first.time < HOUR - MINUTE ? '; a node keeps them from its start, for an hour' : ''}. `
        + 'Point at a chart to see the values of that time.')
    slider.hidden = !last
    if (!last) return
    Object.assign(slider, { min: first.number, max: last.number, value: (pointed ?? last).number })
    slider.setAttribute('aria-valuetext', spoken(pointed ?? last, members))
  }

  resizes.observe(grid)
  document.addEventListener('click', aim) // a tap sets the cursor, and one beside the charts ends it
  return {
    element: [
      element('section', { class: 'caption' }, element('h2', null, 'The nodes in the last hour'), caption),
      element('div', { class: 'charts panel' }, slider, grid),
    ],
    pulse() {
      draw()
      read()
    },
    close() {
      resizes.disconnect()
      document.removeEventListener('click', aim)
    },
  }
}

/**
 * @param {string} id
 * @param {{detail: string, found: string, repaired: string, action: string}} repair a member's last one
 * @returns {string}
 */
function repaired(id, repair) {
  const seconds = Math.max(0, Math.round((Date.parse(repair.repaired) - Date.parse(repair.found)) / 1000))
  return `${id} found damage on ${new Date(repair.found).toLocaleString()}, and repaired it in ${seconds} s: it ${repair.action}. ` +
    `The damage: ${repair.detail}.`
}

/**
 * @param {{leader_priority?: number}[]} members
 * @returns {boolean}
 */
const prioritiesDiffer = members => new Set(members.flatMap(member => member.leader_priority ?? [])).size > 1

function band(members, frame) {
  const { points, pointed, start, span } = frame
  const row = (name, label, cell) =>
    element('div', { class: `row ${name}` }, element('p', { class: 'label' }, label), members.map(cell))
  return element('div', null,
    row('names', pointed ? `At ${clock(pointed.time, true)}` : points.length ? `Latest, ${clock(points.at(-1).time, true)}` : '', member =>
      element('h3', null, element('span', { class: `dot ${member.shortage || member.fault ? 'bad' : MOODS[member.role]}` }), member.id)),
    row('heads', '', head),
    prioritiesDiffer(state.cluster.members) && row('', 'Leader priority', member => element('p', null, member.leader_priority?.toString() ?? '')),
    element('div', null, members.map(({ id, leads_because: why }) => why && element('p', { class: 'hint' }, `${id} leads for now: ${why}.`))),
    element('div', null, members.map(({ id, shortage }) =>
      shortage && element('p', { class: 'shortage' }, `${id} has no space for more data: ${shortage}.`))),
    element('div', null, members.map(({ id, fault }) => fault && element('p', { class: 'shortage' }, `${id}: ${fault}.`))),
    element('div', null, members.map(({ id, repair }) => repair && element('p', { class: 'hint' }, repaired(id, repair)))),
    points.length > 0 && [
      FIGURES.map(figure => {
        const top = topOf(figure, points)
        return row('', [figure.name, ' ', element('small', null, `0 to ${figure.format(top)}`)], ({ id }) => chart(figure, id, top, frame))
      }),
      row('', '', () => element('p', { class: 'axis', 'aria-hidden': 'true' },
        [0, 0.5, 1].map(part => element('small', null, clock(start + part * span))))),
    ])
}

function head(member) {
  const { role, behind_seconds: behind, lag, version } = member
  const isGone = role === 'unreachable'
  const trouble = member.total_bytes ? `loading, ${Math.floor(100 * member.loaded_bytes / member.total_bytes)}%`
    : behind >= 1 ? `${seconds(behind)} behind` : behind === null && lag ? `${number(lag)} entries behind` : ''
  return element('div', null,
    element('p', null,
      element(role === 'leader' ? 'b' : 'span', { class: isGone && 'is-bad' }, isGone ? 'no answer' : role),
      element('span', { class: trouble && 'is-busy' }, trouble || (isGone || behind === null ? '' : 'up to date'))),
    element('p', null, element('small', null, pageOf(member)), element('small', { title: version }, version?.split('+')[0])))
}

export const pageOf = member => element('a', { href: `${location.protocol}//${member.http}/ui/#cluster` }, member.http)

function legend({ points, leaders }, members) {
  const hasSilence = points.some(point => members.some(({ id }) => point.members.get(id)?.answered === false))
  const changes = leaders.slice(-MOST_LEADERS).map(({ time, leader }) => `${leader} at ${clock(time, true)}`)
  if (leaders.length > MOST_LEADERS) changes.unshift(`${leaders.length - MOST_LEADERS} earlier`)
  return element('div', { class: 'legend hint' },
    element('p', null, changes.length ? [element('i'), `New leader: ${changes.join(', ')}`] : 'This node has seen no change of the leader.'),
    hasSilence && element('p', null, element('i', { class: 'silent' }), 'The node did not answer'))
}

const spoken = (point, members) => [clock(point.time, true), ...members.map(({ id }) => {
  const figures = point.members.get(id)
  return `${id}: ${figures?.answered ? FIGURES.map(figure => `${figure.name} ${valueOf(figure, figures)}`).join(', ') : 'no answer'}`
})].join('. ')
