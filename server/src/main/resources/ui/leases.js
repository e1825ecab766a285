// Leases, and the records that end with them.

import { get } from './api.js'
import { listFromJson } from './bytes.js'
import { button, duration, element, keyCount, nameOf, number, update } from './dom.js'
import { ask, failure, loading } from './notice.js'
import { link, linkToKey } from './route.js'
import { write } from './writes.js'

const MOST = 500

export function leasesView() {
  const content = element('div', null, loading())
  let open // the id of the one whose keys are shown
  let asked = 0
  let failed

  async function load() {
    const mine = ++asked
    try {
      const [{ leases }, chosen] = await Promise.all([get('v1/leases'), open && get(`v1/leases/${open}`).catch(nothingIfEnded)])
      if (mine !== asked) return
      failed = undefined
      show(leases, chosen)
    } catch (problem) {
      if (mine !== asked) return
      failed = problem
      if (problem.status !== 0) update(content, failure(problem))
    }
  }

  const nothingIfEnded = problem => {
    if (problem.status !== 404) throw problem
  }

  function show(leases, chosen) {
    update(content,
      open && !chosen ? element('p', { class: 'notice' }, 'That lease has ended, and its keys are deleted.') : '',
      leases.length ? element('ul', { class: 'leases' }, leases.slice(0, MOST).map(lease => entry(lease, chosen))) : nothing(),
      leases.length > MOST ? element('p', { class: 'hint' }, `and ${number(leases.length - MOST)} more`) : '')
  }

  const entry = (lease, chosen) => element('li', null,
    element('a', {
      id: `lease-${lease.id}`, href: link('leases', lease.id === open ? {} : { id: lease.id }), 'aria-expanded': String(lease.id === open),
    }, lease.id),
    element('span', null, `ends in ${duration(lease.remaining)} of ${lease.ttl}, unless it is renewed`),
    lease.id === chosen?.id && element('div', null,
      element('ul', { class: 'keys-of' }, keysOf(chosen)),
      button('Revoke it now', () => end(chosen), { id: 'end', class: 'danger' })))

  function keysOf(lease) {
    const keys = listFromJson(lease, 'keys').map(key => element('li', null, element('a', { href: linkToKey(key) }, nameOf(key))))
    return keys.length ? keys : element('li', { class: 'hint' }, 'It has no keys.')
  }

  async function end(lease) {
    const seen = new Set(listFromJson(lease, 'keys'))
    if (!await ask('Revoke this lease?', `This deletes its ${keyCount(seen.size)} at once, and releases locks among them.`, 'Revoke')) return
    const path = `v1/leases/${lease.id}`
    write({ verb: 'revoke', subject: () => `the lease ${lease.id}`, identity: [path] }, async ({ send }) => {
      const now = await get(path).catch(nothingIfEnded) // the API has no conditional revocation
      if (now && listFromJson(now, 'keys').some(key => !seen.has(key))) return { refusal: 'It has new keys. Check them, and try again.' }
      await send('DELETE', path, { gone: 'lease_not_found' })
      return {}
    })
  }

  return {
    element: element('section', { class: 'page', 'aria-label': 'Leases' },
      element('h1', null, 'Leases'),
      element('p', { class: 'hint' }, 'A lease is a time that many keys share: they are deleted when it ends. ',
        'The view ', element('a', { href: '#locks' }, 'Locks'), ' shows which of them are locks, and who waits.'),
      content),
    navigate(parameters) {
      open = /^[0-9a-f]+$/.test(parameters.id) ? parameters.id : undefined
      load()
    },
    written: load,
    pulse: ({ problem }) => problem || failed?.passes === false || load(),
  }
}

const nothing = () => element('p', { class: 'notice' }, 'There are no leases. A program gets one with POST /v1/leases.')
