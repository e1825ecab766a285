// What became of a key, as far back as the store remembers.

import { request } from './api.js'
import { encode } from './bytes.js'
import { button, element, number, time } from './dom.js'
import { failure, loading } from './notice.js'
import { linkToKey } from './route.js'
import { lines } from './watch.js'

const MOST = 100
const WORDS = { put: 'written', delete: 'deleted', expire: 'ended by itself' }

/** A section that reads the history once it is opened. */
export function historyOf(key, compared) {
  const content = element('div')
  const details = element('details', {
    class: 'history',
    open: Boolean(compared),
    ontoggle: async () => {
      if (!details.open) return
      content.replaceChildren(loading())
      content.replaceChildren(await changes(key).then(show, failure))
    },
  }, element('summary', null, 'History'), content)

  const show = all => all.length === 0
    ? element('p', { class: 'hint' }, 'Nothing has changed lately. Changes can be seen here for some minutes, and as long as they are among the newest 100,000.')
    : list(all)

  function list(all) {
    const oldest = all.at(-1) // the value before it is readable too
    if (oldest.version !== 1) all.push({ revision: oldest.revision - 1, type: 'put' })
    const name = revision => `Revision ${number(revision)}`
    const to = (label, parameters) => element('a', { href: linkToKey(key, parameters) }, label)
    const choice = (label, chosen, more) => element('select', { 'aria-label': label }, more,
      all.map(({ revision }) => new Option(name(revision), revision, false, revision === Number(chosen))))
    const older = choice('From', compared?.from)
    const newer = choice('To', compared?.to, new Option('Now', ''))
    return element('div', null,
      element('div', { class: 'buttons' }, older, '→', newer,
        button('Compare', () => location.assign(linkToKey(key, { from: older.value, to: newer.value || null })))),
      element('ol', { reversed: true }, all.map(({ type, revision, modified, version }, i) => element('li', null,
        element('span', null, type === 'put' ? to(name(revision), { at: revision }) : name(revision),
          ` ${revision < oldest.revision ? 'as it was before' : WORDS[type]} `, time(modified)),
        (version > 1 || type !== 'put') && to('What changed', { from: revision - 1, to: revision }),
        type === 'put' && i > 0 && to('Compare with now', { from: revision })))))
  }
  return details
}

/** The newest changes, the last one first. */
async function changes(key) {
  const answer = await request('GET', `v1/watch?key=${encode(key)}&from=oldest&until=now&keys_only=true`, {
    headers: { Accept: 'application/x-ndjson' },
  })
  let found = []
  for await (const message of lines(answer)) {
    if (message.problem) break
    for (const change of message.changes) found.push({ ...change, revision: message.revision })
    if (found.length > 2 * MOST) found = found.slice(-MOST)
  }
  return found.slice(-MOST).reverse()
}
