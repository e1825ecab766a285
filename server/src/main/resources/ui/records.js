// Records and folders, as the other files use them.

import { get, write } from './api.js'
import { encode, fromBytes, fromJson, listFromJson, toBytes, utf8 } from './bytes.js'

const PAGE = 200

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
  }
}

/** The page of a folder that a cursor leads to, or the first. What the page shows is as of one revision. */
export async function list(prefix, cursor) {
  const query = cursor
    ? `cursor=${encodeURIComponent(cursor)}`
    : `prefix=${encode(prefix)}&delimiter=/&keys_only=true`
  let page
  try {
    page = await get(`v1/kv?${query}&limit=${PAGE}`)
  } catch (problem) {
    if (!cursor || !problem.cursor) throw problem
    return list(prefix, problem.cursor) // that revision is forgotten, so go on with today's
  }
  return {
    revision: page.revision,
    folders: listFromJson(page, 'prefixes'),
    records: page.items.map(record),
    cursor: page.cursor,
  }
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
 * @param seen its revision; 0 when there was none
 * @param value text or bytes
 * @returns `{revision}`, or `{conflict}` with the record that is there instead, null for none
 */
export function put(key, seen, value, type, ttl) {
  const content = typeof value === 'string' ? { value } : { value_base64: btoa(fromBytes(value)) }
  return change(key, seen, { op: 'put', ...content, content_type: type || undefined, ttl: ttl || undefined })
}

/** Deletes a record if it is still the one that the user has seen. */
export const remove = (key, seen) => change(key, seen, { op: 'delete' })

async function change(key, seen, operation) {
  const name = { key_base64: btoa(key) }
  const answer = await write('POST', 'v1/txn', {
    compare: [{ ...name, mod_revision: seen }],
    then: [{ ...operation, ...name }],
    else: [{ op: 'get', ...name }],
  })
  if (answer.succeeded) return { revision: answer.revision }
  const found = answer.results[0].record
  return { conflict: found && record(found) }
}
