// Finds keys by their names. A full name and the beginning of one are looked up. A part of a name takes reading the names, a bounded
// number at a time.

import { json } from './api.js'
import { fromText, toText } from './bytes.js'
import { entryOf, list, MOST_LISTED, PAGE } from './records.js'

/** @typedef {import('./records.js').Entry} Entry */

const REQUESTS_AT_A_TIME = 20
const PAUSE = Symbol()

/**
 * The key, or the folder on the way to it, whose name completes the part; undefined if the key does not contain it.
 * @type {(entry: Entry, folder: string, part: string) => Entry | undefined}
 */
function match(entry, folder, part) {
  const rest = entry.key.slice(folder.length)
  const name = (toText(rest) ?? rest).toLowerCase()
  const at = name.indexOf(part)
  if (at < 0) return
  const depth = name.slice(0, at + part.length - 1).split('/').length
  const parts = rest.split('/')
  return depth < parts.length ? { key: `${folder}${parts.slice(0, depth).join('/')}/`, isFolder: true } : entry
}

/**
 * Begins a search in a folder and below it. A full name is found in any folder.
 * @param {string} folder
 * @param {string} text
 */
export function search(folder, text) {
  const whole = fromText(text.trim() || text)
  const part = whole.length > folder.length && whole.startsWith(folder) ? whole.slice(folder.length) : whole
  const found = new Set()
  const steps = walk()
  const state = {
    /** @type {Entry[]} */
    entries: [],
    /** How many keys of the folder were read, and the last of them. */
    looked: 0,
    last: '',
    isComplete: false,
    further,
    refresh,
  }

  /** Yields what matches, and `PAUSE` between requests. @returns {AsyncGenerator<Entry | typeof PAUSE>} */
  async function* walk() {
    const [first] = await list(whole, { limit: 1 }).then(page => page.entries, problem => (problem.status === 403 ? [] : Promise.reject(problem)))
    if (first && whole.endsWith('/')) yield { key: whole, isFolder: true }
    else if (first?.key === whole) yield first
    yield* all(folder + part, true)
    const wanted = (toText(part) ?? part).toLowerCase()
    for await (const entry of all(folder, false)) {
      if (entry !== PAUSE) Object.assign(state, { looked: state.looked + 1, last: entry.key })
      const hit = entry === PAUSE ? entry : match(entry, folder, wanted)
      if (hit) yield hit
    }
  }

  /** @type {(prefix: string, hasFolders: boolean) => AsyncGenerator<Entry | typeof PAUSE>} */
  async function* all(prefix, hasFolders) {
    for (let cursor; ;) {
      const page = await list(prefix, { cursor, hasFolders, limit: MOST_LISTED })
      yield* page.entries
      cursor = page.cursor
      if (!cursor) return
      yield PAUSE
    }
  }

  /**
   * Goes on until a page is full, or for a bounded number of requests. A full page makes room for the next.
   * @param {() => boolean} isWanted called between requests; false abandons the search
   */
  async function further(isWanted) {
    state.entries = state.entries.length < PAGE ? [...state.entries] : []
    for (let requests = 0; requests < REQUESTS_AT_A_TIME && state.entries.length < PAGE;) {
      const { done, value } = await steps.next()
      state.isComplete = Boolean(done)
      if (done || (value === PAUSE && !isWanted())) return
      if (value === PAUSE) {
        requests++
      } else if (!found.has(`${value.isFolder} ${value.key}`)) {
        found.add(`${value.isFolder} ${value.key}`)
        state.entries.push(value)
      }
    }
  }

  /** Drops what has been deleted since it was found. This is one read, however far the search has looked. */
  async function refresh() {
    const shown = state.entries
    if (!shown.length) return
    const then = shown.map(({ key, isFolder }) => ({
      op: 'list', limit: 1, keys_only: true, ...(isFolder ? { prefix_base64: btoa(key) } : { start_base64: btoa(key), end_base64: btoa(`${key}\0`) }),
    }))
    const { results } = await json('POST', 'v1/txn', { body: { then } })
    if (state.entries !== shown) return // the search has gone further
    state.entries = shown.flatMap((entry, i) => results[i].items.map((/** @type {object} */ item) => (entry.isFolder ? entry : entryOf(item))))
  }

  return state
}
