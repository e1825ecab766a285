// Who changed a key and when, as far back as the store retains it.

import { get } from './api.js'
import { encode, fromText } from './bytes.js'
import { button, element, moment, nameOf, number, time } from './dom.js'
import { failure, hint, loading } from './notice.js'
import { linkToKey } from './route.js'

/** @typedef {{revision: number, type: keyof typeof WORDS, time?: string, author?: string, version?: number}} Change */
/** @typedef {{items: Change[], cursor?: string, compacted_revision: number, compacted_time?: string}} Page */

const WORDS = { put: 'written', delete: 'deleted', expire: 'expired', before: 'as it was before' }

/** @param {number} revision */
const name = revision => `Revision ${number(revision)}`

/**
 * A section that reads the history once it is opened.
 * @param {string} key
 * @param {{from: string, to?: string}} [compared]
 */
export function historyOf(key, compared) {
  const content = element('div')
  const details = element('details', {
    class: 'history',
    open: Boolean(compared),
    ontoggle: () => {
      if (!details.open) return
      if (!content.firstChild) content.append(loading())
      load(`key=${encode(key)}&keys_only=true`, [])
    },
  }, element('summary', null, 'History'), content)

  /** @type {(query: string, newer: Change[]) => Promise<void>} */
  const load = async (query, newer) => content.replaceChildren(await get(`v1/history?${query}&limit=100`)
    .then(page => show([...newer, ...page.items], page), failure))

  /** @type {(all: Change[], page: Page) => Element} */
  function show(all, { cursor, compacted_revision: end, compacted_time: ended }) {
    const oldest = all.at(-1)
    if (oldest && !cursor && oldest.version !== 1) all.push({ revision: oldest.revision - 1, type: 'before' })
    const earlier = () => load(`cursor=${encode(cursor ?? '')}`, all).then(() => content.querySelectorAll('li')[all.length]?.querySelector('a')?.focus())
    return element('div', null, oldest ? list(all) : hint('No change is retained.'),
      cursor ? button('Earlier changes', earlier)
        : end > 0 && hint(`Changes up to revision ${number(end)}`, ended && ` (${moment(ended, true)})`, ' are compacted.'))
  }

  /** @param {Change[]} all */
  function list(all) {
    /** @type {(label: string, parameters: object) => Element} */
    const to = (label, parameters) => element('a', { href: linkToKey(key, parameters) }, label)
    /** @type {(label: string, chosen?: string, more?: Element) => HTMLSelectElement} */
    const choice = (label, chosen, more) => element('select', { 'aria-label': label }, more,
      all.map(({ revision }) => new Option(name(revision), `${revision}`, false, revision === Number(chosen))))
    const older = choice('From', compared?.from)
    const newer = choice('To', compared?.to, new Option('Now', ''))
    return [
      element('div', { class: 'buttons' }, older, '→', newer,
        button('Compare', () => location.assign(linkToKey(key, { from: older.value, to: newer.value || null })))),
      element('ol', { reversed: true }, all.map(({ type, revision, time: when, author, version }, i) => {
        const hasValue = type === 'put' || type === 'before'
        return element('li', null,
          element('span', null, hasValue ? to(name(revision), { at: revision }) : name(revision),
            ` ${WORDS[type]} `, time(when), author && [' by ', nameOf(fromText(author))]),
          type !== 'before' && version !== 1 && to('What changed', { from: revision - 1, to: revision }),
          hasValue && i > 0 && to('Compare with now', { from: revision }))
      })),
    ]
  }
  return details
}
