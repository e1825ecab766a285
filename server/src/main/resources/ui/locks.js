// Locks and elections: their holders, and the clients that wait.

import { request, token } from './api.js'
import { encode, fromJson, fromText, toText } from './bytes.js'
import { button, duration, element, nameOf, number, patch, time, update } from './dom.js'
import { failure, hint, loading, note } from './notice.js'
import { state } from './pulse.js'
import { link, linkToKey } from './route.js'

const PAUSE = 50 // times as long as an answer takes: a node looks at all records that expire
const OLD_MILLIS = 5_000
const KINDS = { lock: 'Lock', etcd_lock: 'Lock of etcd’s API', etcd_election: 'Election of etcd’s API' }

export function locksView() {
  const notice = element('div')
  const content = element('div', null, loading())
  const pace = element('p', { class: 'hint' })
  const slow = element('div', { hidden: true }, element('div', { class: 'buttons' }, pace, button('Read now', load)))
  const field = element('input', {
    type: 'search', id: 'prefix', placeholder: 'all locks', spellcheck: 'false', autocomplete: 'off',
    onchange: () => location.replace(link('locks', { prefix: fromText(field.value) })),
  })
  let prefix
  let asked = 0
  let took = 0
  let due // when the pulse may read again

  async function load() {
    const mine = ++asked
    const begun = performance.now()
    due = Infinity
    // A stale read works without a leader, and its time is only the node's work.
    const read = await request('GET', `v1/locks?consistency=stale&prefix=${encode(prefix)}`)
      .then(async answer => ({ list: await answer.json(), age: answer.headers.get('Kv-Staleness') }))
      .catch(problem => ({ problem }))
    if (mine !== asked) return
    const before = took
    took = performance.now() - begun
    const pause = PAUSE * Math.min(before, took) // one slow answer may be chance
    if (read.problem?.passes !== false) due = performance.now() + pause
    slow.hidden = pause < OLD_MILLIS && !slow.contains(document.activeElement)
    update(pace, 'Read at ', time(new Date().toISOString()), `, and again in ${duration(pause)}, to spare the node.`)
    update(notice, read.problem ? failure(read.problem) : parseInt(read.age, 10) < OLD_MILLIS && state.cluster?.leader !== null ? '' : old())
    patch(content, read.list && listOf(read.list, prefix))
  }

  return {
    element: element('section', { class: 'page', 'aria-label': 'Locks' },
      element('h1', null, 'Locks'),
      element('div', { class: 'tools' }, element('label', { for: 'prefix' }, 'Names that begin with'), field),
      notice, slow, content),
    navigate(parameters) {
      prefix = parameters.prefix ?? ''
      field.value = toText(prefix) ?? ''
      load()
    },
    pulse({ problem }) {
      if (problem) due = 0
      else if (performance.now() >= due) load()
    },
  }
}

const old = () => element('p', { class: 'notice failure', role: 'status' },
  'This list may be old: this node has no leader, or is behind. Without a leader no lock is granted, and none ends.')

const listOf = ({ locks, more, complete }, prefix) => [
  !complete && note('Some locks may be missing: there are too many for the node to look at all. Enter the beginning of a name.'),
  locks.length ? element('ul', { id: 'held', class: 'locks' }, locks.map(entry))
    : complete && note(prefix ? 'No lock with such a name is held.' : 'No lock is held, and no election runs.',
      ' Programs take locks with POST /v1/locks/{key}, or with etcd’s API; they appear here by themselves.'),
  more && note(`These are the first ${number(locks.length)}. Enter the beginning of a name to see others.`),
  token.get() && hint('The list has only the locks whose keys your token may read.'),
]

function entry(lock) {
  const key = fromJson(lock, 'key')
  const isElection = lock.kind === 'etcd_election'
  const unlisted = lock.waiting - lock.waiters.length
  return element('li', { id: `${lock.kind}-${encode(key)}` },
    element('div', null,
      element('h2', null, element('a', { href: lock.kind === 'lock' ? linkToKey(key) : link('keys', { in: `${key}/` }) }, nameOf(key))),
      hint(KINDS[lock.kind])),
    element('div', null, hint(isElection ? 'Leader' : 'Held by'), client(lock.holder),
      hint(lock.holder.remaining ? `ends in ${duration(lock.holder.remaining)}, unless it is renewed` : 'never ends by itself'),
      hint(`fencing token ${lock.holder.token}`)),
    element('div', null,
      element('p', { class: lock.waiting && !isElection ? 'hint waits' : 'hint' },
        `${lock.waiting ? number(lock.waiting) : 'No'} ${isElection ? 'other candidate' : 'client'}${lock.waiting > 1 ? 's wait' : ' waits'}`),
      lock.waiting > 0 && element('ol', null, lock.waiters.map(waiter => element('li', { id: waiter.token && `waiter-${encode(key)}-${waiter.lease}` }, client(waiter)))),
      unlisted > 0 && hint(`and ${number(unlisted)} more`)))
}

/** A client without a value is known by its lease. */
function client(one) {
  const value = fromJson(one, 'value')
  const name = nameOf(value)
  if (one.value_bytes) name.append('…')
  const lease = one.lease && ['lease ', element('a', { href: link('leases', { id: one.lease }) }, one.lease)]
  const when = one.since ? ['since ', time(one.since)] : one.asked ? ['asked for it: ', time(one.asked)]
    : one.modified && ['last written: ', time(one.modified)]
  return [
    element('p', null, value ? name : lease ?? 'a client without a name'),
    value && lease ? hint(lease) : null,
    when && hint(when),
  ]
}
