// One figure of one member over time.

import { clock, element, rounded, seconds, size } from './dom.js'

const GAP_MILLIS = 25_000 // points are 10 s apart
const bytes = value => size(value).replace(/(?<=\d\d)\.\d|\.0/, '')

/** `least` is the smallest scale, so that noise does not look like trouble. `room` keeps memory from looking full. */
export const FIGURES = [
  { field: 'requests_per_second', name: 'Requests a second', format: rounded, least: 10 },
  { field: 'read_seconds', name: 'Slowest 1 % of reads', format: seconds, least: 0.01, none: 'no reads' },
  { field: 'write_seconds', name: 'Slowest 1 % of writes', format: seconds, least: 0.01, none: 'no writes' },
  { field: 'sync_seconds', name: 'Slowest 1 % of disk syncs', format: seconds, least: 0.01, none: 'no syncs', rate: 'syncs_per_second' },
  { field: 'memory_bytes', name: 'Memory in use', format: bytes, least: 1, room: 1.4 },
  { field: 'free_bytes', name: 'Free disk space', format: bytes, least: 1, worst: 'lowest' },
  { field: 'behind_seconds', name: 'How far behind', format: seconds, least: 1 },
]

/** The top of a scale that holds the figure of all members: a round number in its unit. */
export function topOf({ field, format, least, room = 1 }, points) {
  const most = room * Math.max(least, ...points.flatMap(point => [...point.members.values()].map(figures => figures[field] ?? 0)))
  const unit = format === bytes ? 1024 ** Math.floor(Math.log2(most) / 10) : format === seconds && most > 60 ? 60 : 1
  const power = unit * 10 ** Math.floor(Math.log10(most / unit))
  return power * [1, 1.5, 2, 3, 4, 5, 6, 8, 10].find(step => step * power >= most)
}

/** A member's figure at one point, in words. */
export function valueOf({ field, format, none }, figures) {
  if (typeof figures?.[field] === 'number') return format(figures[field])
  if (figures?.answered === false) return 'no answer'
  return (typeof figures?.requests_per_second === 'number' && none) || 'unknown'
}

/** @param frame what all charts share: `points`, `leaders`, the `start` and `span` of the axis, and the point `pointed` at */
export function chart(figure, id, top, { points, leaders, start, span, pointed }) {
  const x = time => Math.round(1000 * Math.min(1, Math.max(0, (time - start) / span)))
  const value = point => point?.members.get(id)?.[figure.field] ?? null
  const place = point => `${x(point.time)} ${Math.round(100 - 100 * value(point) / top)}`
  const lines = runs(points, point => value(point) !== null)
  const silences = runs(points, point => point.members.get(id)?.answered === false)
  const path = (name, parts) => element('path', { class: name, d: parts.join('') })
  const shown = (pointed ?? points.at(-1)).members.get(id)
  const rate = shown?.[figure.rate]
  const sign = figure.worst ? -1 : 1
  const [worst] = lines.flat().sort((a, b) => sign * (value(b) - value(a)))
  const label = `${figure.name}, ${id}: last ${valueOf(figure, points.at(-1).members.get(id))}`
    + (worst ? `, ${figure.worst ?? 'highest'} ${figure.format(value(worst))} at ${clock(worst.time)}` : '')
  return element('div', { class: 'chart', role: 'img', 'aria-label': label },
    element('p', null,
      element(typeof shown?.[figure.field] === 'number' ? 'b' : 'span', { class: shown?.answered === false && 'is-bad' }, valueOf(figure, shown)),
      rate ? element('small', null, `${rounded(rate)} syncs a second`) : ''),
    element('svg', { viewBox: '0 0 1000 100', preserveAspectRatio: 'none' },
      path('silent', silences.map(run => `M${x(run[0].time - 5000)} 0V100H${x(run.at(-1).time + 5000)}V0z`)),
      path('area', lines.map(run => `M${x(run[0].time)} 100L${run.map(place)}V100z`)),
      path('marks', leaders.filter(({ time }) => time >= start).map(({ time }) => `M${x(time)} 0V100`)),
      path('line', lines.map(run => `M${run.map(place)}`)),
      path('points', lines.filter(run => run.length === 1).map(([point]) => `M${place(point)}h0`)),
      path('cursor', pointed ? [`M${x(pointed.time)} 0V100`] : []),
      path('spot', value(pointed) === null ? [] : [`M${place(pointed)}h0`])))
}

/** The stretches of neighbouring points for which something holds. */
function runs(points, holds) {
  const all = []
  points.forEach((point, i) => {
    if (!holds(point)) return
    if (i && holds(points[i - 1]) && point.time - points[i - 1].time < GAP_MILLIS) all.at(-1).push(point)
    else all.push([point])
  })
  return all
}
