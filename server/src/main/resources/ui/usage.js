// What fills the store: a bar for each of the largest prefixes and records. Each load scans the store, so the page never polls.

import { get, token } from './api.js'
import { encode, fromJson } from './bytes.js'
import { button, duration, element, nameOf, number, size } from './dom.js'
import { failure, hint, loading } from './notice.js'
import { link, linkToKey } from './route.js'

/** @typedef {{keys: number, bytes: number, history_bytes: number}} Size */
/** @typedef {Size & {prefixes: Prefix[], rest?: Size}} Prefix */
/** @typedef {{keys: number, bytes: number, max_keys?: number, max_bytes?: number}} Quota */
/**
 * @typedef {Prefix & {revision: number, records: Size[], quotas: Quota[], retention: {revisions_left: number, min_age: string},
 *   files?: {bytes: number, max_bytes: number}}} Usage
 */

export function usageView() {
  const crumbs = element('nav', { class: 'crumbs', 'aria-label': 'Prefixes above' })
  const content = element('div')
  let prefix = ''
  let scan = new AbortController()

  async function load() {
    scan.abort()
    scan = new AbortController()
    const { signal } = scan
    content.replaceChildren(loading())
    // A stale read works without a leader.
    const parts = await get(`v1/usage?consistency=stale&limit=30&prefix=${encode(prefix)}`, { signal })
      .then(report, problem => [failure(problem)])
    if (!signal.aborted) content.replaceChildren(element('div', { class: 'sizes' }, parts))
  }

  return {
    element: element('section', { class: 'page', 'aria-label': 'Usage' },
      element('h1', { class: 'heading' }, 'What fills the store', button('Read again', load)), crumbs, content),
    /** @param {{prefix?: string}} parameters */
    navigate(parameters) {
      prefix = parameters.prefix ?? ''
      crumbs.replaceChildren(element('a', { href: '#usage' }, 'All keys'), ...[...prefix.matchAll(/\/?[^/]*\/|.+/gs)].map(part =>
        element('a', { href: link('usage', { prefix: prefix.slice(0, part.index + part[0].length) }) }, nameOf(part[0]))))
      load()
    },
    close: () => scan.abort(),
  }
}

/** @param {Size} one */
const total = one => one.bytes + one.history_bytes

/** @param {Usage} usage */
function report(usage) {
  const { files, retention } = usage
  const whole = total(usage)
  return [
    element('p', null, `${size(usage.bytes)} in ${number(usage.keys)} ${usage.keys === 1 ? 'key' : 'keys'}, and `,
      element('b', null, `${size(usage.history_bytes)} of history`), `, at revision ${number(usage.revision)}.`),
    usage.history_bytes > 0 && hint('History is what was overwritten or deleted. The last of it goes ',
      retention.revisions_left > 0 && `after ${number(retention.revisions_left)} more revisions, `,
      `once it is ${duration(retention.min_age)} old. It goes sooner if space is short, or with lower retention settings.`),
    files && hint(`These are the sizes of keys and values. The store’s files take ${size(files.bytes)} of ${size(files.max_bytes)} on this node.`),
    token.get() && hint('Only the keys that your token may read are counted.'),
    usage.quotas.length > 0 && [element('h2', null, 'Quotas'), element('ul', null, usage.quotas.map(quota))],
    usage.prefixes.length > 0 && [element('h2', null, 'Largest prefixes'), tree(usage, whole)],
    usage.records.length > 0 && [element('h2', null, 'Largest records'), element('ul', null, usage.records.map(record => {
      const key = fromJson(record, 'key')
      return element('li', null, bar(record, whole, nameOf(key), linkToKey(key)))
    }))],
  ]
}

/**
 * @param {Prefix} parent
 * @param {number} whole the bytes of a full bar
 * @returns {Element}
 */
function tree(parent, whole) {
  return element('ul', null,
    parent.prefixes.map(one => {
      const prefix = fromJson(one, 'prefix')
      return element('li', null, bar(one, whole, nameOf(prefix), link('usage', { prefix })), one.prefixes.length > 0 && tree(one, whole))
    }),
    parent.rest && element('li', null, bar(parent.rest, whole, 'the rest')))
}

/** @param {Quota} one */
function quota(one) {
  const { bytes, keys, max_bytes: maxBytes = Infinity, max_keys: maxKeys = Infinity } = one
  const prefix = fromJson(one, 'prefix')
  const share = maxBytes && maxKeys ? Math.max(bytes / maxBytes, keys / maxKeys) : 1
  const limits = [maxBytes < Infinity && `${size(bytes)} of ${size(maxBytes)}`, maxKeys < Infinity && `${number(keys)} of ${number(maxKeys)} keys`]
  return element('li', null, row(prefix ? nameOf(prefix) : 'All keys', link('usage', { prefix }), share > 0.9 ? [share, 0] : [0, share],
    `${number(Math.floor(100 * share))}%`, limits.filter(Boolean).join(' · ')))
}

/** @type {(one: Size, whole: number, name: Node | string, href?: string) => Element} */
const bar = (one, whole, name, href) => row(name, href, [total(one) / whole, one.bytes / whole], size(total(one)),
  [one.keys ? `${number(one.keys)} ${one.keys === 1 ? 'key' : 'keys'}` : 'deleted', one.history_bytes > 0 && ` · ${size(one.history_bytes)} history`])

/** @type {(name: Node | string, href: string | undefined, widths: number[], figure: string, details: unknown) => Element} */
const row = (name, href, [amber, green], figure, details) => element(href ? 'a' : 'div', { href, class: 'bar' },
  element('span', null, name),
  element('svg', { viewBox: '0 0 1 1', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    element('path', { d: `M0 0H${amber}V1H0`, class: 'past' }),
    element('path', { d: `M0 0H${green}V1H0` })),
  element('strong', null, figure),
  element('span', { class: 'hint' }, details))
