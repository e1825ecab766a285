// The clients and prefixes with the most requests, and the last slow requests, of all nodes together.

import { get, token } from './api.js'
import { fromJson, fromText } from './bytes.js'
import { element, moment, nameOf, patch, rounded, seconds } from './dom.js'
import { hint } from './notice.js'
import { seldom, state } from './pulse.js'
import { link } from './route.js'

const MOST = 10
const FULL_BAR = 10 // requests a second at least, or the page itself would fill it on an idle cluster
const OLD_MILLIS = 25_000
const WAITS = {
  disk: 'the disk', majority: 'the other nodes', leader: 'the leader', barrier: 'the leader to confirm the read', store: 'the store', client: 'the client',
  memory: 'memory that other clients hold', space: 'a node to reclaim space',
}

let refused // the token that got 403
let nodes

export function loadPart() {
  const content = element('div', { class: 'usage' })
  let failed

  const read = seldom(async () => {
    try {
      ({ nodes } = await get('v1/cluster/load'))
      failed = undefined
    } catch (problem) {
      if (problem.status === 403) refused = token.get()
      failed = problem
    }
    draw()
  })

  function draw() {
    if (refused === token.get()) return patch(content, hint('To see who makes the load, and slow requests, a token needs the permission “operate”.'))
    if (!nodes) return patch(content, failed ? hint(`The load is unknown: ${failed.message}`) : [])
    // A silent member is listed with its last rates, which are not those of now.
    const newest = Math.max(...nodes.map(({ time }) => Date.parse(time)))
    const { members } = state.cluster
    const live = members.filter(({ role }) => role !== 'unreachable')
      .flatMap(({ id }) => nodes.filter(({ node, time }) => node === id && newest - Date.parse(time) < OLD_MILLIS))
    const missing = members.map(({ id }) => id).filter(id => !live.some(({ node }) => node === id))
    const slow = nodes.flatMap(({ node, slow_requests: all }) => all.map(request => ({ node, ...request })))
      .sort((a, b) => Date.parse(b.time) - Date.parse(a.time)).slice(0, MOST)
    patch(content,
      caption('Who makes the load', failed ? `No new figures: ${failed.message}`
        : `Requests a second in the last minute${missing.length ? `, without ${missing.join(', ')}` : ''}.`),
      element('div', { class: 'load' },
        ranking('Clients', live, 'clients', clientOf),
        ranking('Prefixes of keys', live, 'prefixes', keysOf),
        live.some(node => node.refused_clients.length) && ranking('Clients that are refused', live, 'refused_clients', clientOf)),
      caption('The last slow requests',
        slow.length ? element('a', { href: link('help', { section: 'everything-is-slow' }) }, 'What to do if everything is slow') : 'There are none.'),
      slow.length ? element('ol', { class: 'slow panel' }, slow.map(slowRequest)) : '')
  }

  return {
    element: content,
    pulse() {
      draw()
      if (refused !== token.get()) read()
    },
  }
}

const caption = (title, text) => element('section', { class: 'caption' }, element('h2', null, title), hint(text))
const clientOf = ({ address, token_name: name }) => element('span', null, name && [nameOf(fromText(name)), ' at '], address)

function keysOf(entry) {
  const field = ['key', 'prefix', 'start'].find(name => name in entry || `${name}_base64` in entry)
  const name = field && fromJson(entry, field)
  return element('span', null, name ? nameOf(name) : field && '(all keys)')
}

function ranking(title, live, field, labelOf) {
  const sums = new Map()
  for (const { node, [field]: entries } of live) {
    for (const { requests_per_second: rate, ...entry } of entries) {
      const id = JSON.stringify(entry)
      const sum = sums.get(id) ?? { entry, rate: 0, asked: [] }
      sums.set(id, { entry, rate: sum.rate + rate, asked: [...sum.asked, node] })
    }
  }
  const top = [...sums.values()].sort((a, b) => b.rate - a.rate).slice(0, MOST)
  return element('div', { class: 'panel' },
    element('h3', null, title),
    top.length ? element('ol', null, top.map(({ entry, rate, asked }) => element('li', null,
      element('p', null, labelOf(entry), element('span', { class: 'hint' },
        ` · on ${asked.length > 3 && asked.length === live.length ? `${asked.length} nodes` : asked.join(', ')}`)),
      element('b', null, rounded(rate)),
      element('svg', { viewBox: '0 0 1 1', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
        element('path', { d: `M0 0H${rate / Math.max(top[0].rate, FULL_BAR)}V1H0` })))))
    : hint('There are hardly any requests.'))
}

function slowRequest(request) {
  const { node, time, method, route, status, millis } = request
  const waits = Object.entries(request.waits).map(([name, wait]) => `${seconds(wait / 1000)} for ${WAITS[name] ?? name}`)
  return element('li', { id: `slow-${node}-${time}-${millis}` },
    element('span', { class: 'hint' }, moment(time, true)),
    element('b', null, seconds(millis / 1000)),
    element('p', null, `${method} ${route.replace('{key}', '')}`, route.endsWith('{key}') ? '' : ' ', keysOf(request),
      element('span', { class: 'hint' }, ' · ', clientOf(request), ` · status ${status}`)),
    element('p', null, waits.length ? `${node} waited ${waits.join(', ')}` : `on ${node}`))
}
