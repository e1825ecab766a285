// Leases, and the records that end with them.

import { get, write } from './api.js'
import { listFromJson } from './bytes.js'
import { button, duration, element, nameOf, number, update } from './dom.js'
import { ask, failure, loading } from './notice.js'
import { link, linkToKey } from './route.js'

const MOST = 500
const GROWN = { title: 'The lease was not ended', message: 'It has new keys. Check them and try again' }

export function leasesView() {
  const content = element('div', null, loading())
  const refusal = element('div')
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
    const focused = content.contains(document.activeElement) && document.activeElement.id
    update(content,
      open && !chosen ? element('p', { class: 'notice' }, 'That lease has ended, and its keys are deleted.') : '',
      leases.length ? element('ul', { class: 'leases' }, leases.slice(0, MOST).map(lease => entry(lease, chosen))) : nothing(),
      leases.length > MOST ? element('p', { class: 'hint' }, `and ${number(leases.length - MOST)} more`) : '')
    if (focused) document.getElementById(focused)?.focus()
  }

  const entry = (lease, chosen) => element('li', null,
    element('a', {
      id: `lease-${lease.id}`, href: link('leases', lease.id === open ? {} : { id: lease.id }), 'aria-expanded': String(lease.id === open),
    }, lease.id),
    element('span', null, `ends in ${duration(lease.remaining)} of ${lease.ttl}, unless it is renewed`),
    lease.id === chosen?.id && element('div', null,
      element('ul', { class: 'keys-of' }, keysOf(chosen)),
      button('End it now', () => end(chosen), { id: 'end', class: 'danger' })))

  function keysOf(lease) {
    const keys = listFromJson(lease, 'keys').map(key => element('li', null, element('a', { href: linkToKey(key) }, nameOf(key))))
    return keys.length ? keys : element('li', { class: 'hint' }, 'It has no keys.')
  }

  async function end(lease) {
    const seen = new Set(listFromJson(lease, 'keys'))
    const count = seen.size
    if (!await ask('End this lease?', `Its ${count} ${count === 1 ? 'key is' : 'keys are'} deleted at once, and locks among them released.`, 'End it')) return
    try {
      // The API has no conditional revocation.
      if (listFromJson(await get(`v1/leases/${lease.id}`), 'keys').some(key => !seen.has(key))) {
        refusal.replaceChildren(failure(GROWN))
        refusal.scrollIntoView()
        return
      }
      await write('DELETE', `v1/leases/${lease.id}`)
      location.hash = '#leases'
    } catch (problem) {
      content.prepend(failure(problem))
    }
  }

  return {
    element: element('section', { class: 'page', 'aria-label': 'Leases' },
      element('h1', null, 'Leases'),
      element('p', { class: 'hint' }, 'A lease is a time that many keys share: they are deleted when it ends. ',
        'The view ', element('a', { href: '#locks' }, 'Locks'), ' shows which of them are locks, and who waits.'),
      refusal, content),
    navigate(parameters) {
      refusal.replaceChildren()
      open = /^[0-9a-f]+$/.test(parameters.id) ? parameters.id : undefined
      load()
    },
    pulse: ({ problem }) => problem || failed?.passes === false || load(),
  }
}

const nothing = () => element('p', { class: 'notice' }, 'There are no leases. A program gets one with POST /v1/leases.')
