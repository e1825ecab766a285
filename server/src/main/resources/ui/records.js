// Records and folders, as the other files use them.

import { get } from './api.js'
import { encode, fromBytes, fromJson, listFromJson, toBytes, utf8 } from './bytes.js'
import { nameOf } from './dom.js'
import { write } from './writes.js'

/** @typedef {{key: string, isFolder?: boolean, revision?: number, modified?: string}} Entry a line of a list */

/** How many entries the page shows at a time. */
export const PAGE = 200

/** The largest `limit` that every node accepts. */
export const MOST_LISTED = 1000

/** A record of the API's JSON. `text` is null when the value is no text. */
export function record(json) {
  const text = json.value ?? null
  let bytes
  return {
    key: fromJson(json, 'key'),
    text,
    bytes: () => (bytes ??= text === null ? toBytes(atob(json.value_base64)) : utf8(text)),
    type: json.content_type,
    revision: json.mod_revision,
    created: json.create_revision,
    version: json.version,
    modified: json.modified,
    ttl: json.ttl,
    lease: json.lease,
    isLock: json.lock === true,
  }
}

/** @type {(json: any) => Entry} */
export const entryOf = json => ({ key: fromJson(json, 'key'), revision: json.mod_revision, modified: json.modified })

/**
 * Lists what begins with a prefix: the first entries, or those that a cursor leads to, at the same revision. Folders come first.
 *
 * @param {string} prefix
 * @param {{limit: number, cursor?: string, revision?: number, hasFolders?: boolean}} how without folders, it lists all keys below them
 * @returns {Promise<{entries: Entry[], revision: number, cursor?: string}>}
 */
export async function list(prefix, { limit, cursor, revision, hasFolders = true }) {
  const query = cursor
    ? `cursor=${encodeURIComponent(cursor)}`
    : `prefix=${encode(prefix)}&keys_only=true${hasFolders ? '&delimiter=/' : ''}${revision ? `&revision=${revision}` : ''}`
  let page
  try {
    page = await get(`v1/kv?${query}&limit=${limit}`)
  } catch (problem) {
    if (!cursor || !problem.fields.cursor) throw problem
    return list(prefix, { limit, cursor: problem.fields.cursor }) // that revision is compacted, so go on with today's
  }
  return {
    entries: [...listFromJson(page, 'prefixes').map(key => ({ key, isFolder: true })), ...page.items.map(entryOf)],
    revision: page.revision,
    cursor: page.cursor,
  }
}

/** The page of a folder at an offset, as it is now. A cursor would keep its revision, so the entries before it are read again. */
export async function pageOf(folder, offset) {
  let cursor
  for (let left = offset; left > 0;) {
    const skipped = await list(folder, { cursor, limit: Math.min(left, MOST_LISTED) })
    left -= skipped.entries.length
    if (!skipped.cursor) return pageOf(folder, PAGE * Math.max(0, Math.ceil((offset - left) / PAGE) - 1)) // the last that is left
    cursor = skipped.cursor
  }
  return { ...await list(folder, { cursor, limit: PAGE }), offset }
}

/**
 * Reads a record as it is, or was at a revision; null when there is none. This is a list with one key, as browsers change the path
 * of a key such as "..".
 */
export async function read(key, revision) {
  const past = revision ? `&revision=${encodeURIComponent(revision)}` : ''
  const page = await get(`v1/kv?start=${encode(key)}&end=${encode(`${key}\0`)}${past}`)
  return page.items.length ? record(page.items[0]) : null
}

/**
 * Writes a record if it is still the one that the user has seen.
 *
 * @param verb `save` or `restore`
 * @param seen its revision; 0 when there was none
 * @param value text or bytes
 * @returns `{revision}`; or `{refusal, conflict}` with the record that is there instead, null for none; or undefined, as `write` does
 */
export function put(verb, key, seen, value, type, ttl) {
  const content = typeof value === 'string' ? { value } : { value_base64: btoa(fromBytes(value)) }
  return change(verb, key, seen, { op: 'put', ...content, content_type: type || undefined, ttl: ttl || undefined })
}

/** Deletes a record if it is still the one that the user has seen. */
export const remove = (key, seen) => change('delete', key, seen, { op: 'delete' })

// A refusal names no author: the other write may be the user's own, from another tab or an attempt that was dismissed.
function change(verb, key, seen, operation) {
  const name = { key_base64: btoa(key) }
  const body = { compare: [{ ...name, mod_revision: seen }], then: [{ ...operation, ...name }], else: [{ op: 'get', ...name }] }
  return write({ verb, subject: () => nameOf(key), identity: [body] }, async ({ send }) => {
    const { succeeded, revision, results } = await send('POST', 'v1/txn', { body })
    if (succeeded) return { revision }
    const conflict = results ? results[0].record && record(results[0].record) : await read(key) // a retry may get no results
    return { conflict, refusal: !conflict ? 'The key is gone already.' : seen ? 'The key has changed meanwhile.' : 'The key exists already.' }
  })
}
