// Deletes a folder: the keys that were counted, and none that was written since. Each step is a transaction of its own.

import { get } from './api.js'
import { encode } from './bytes.js'
import { keyCount, nameOf } from './dom.js'
import { ask } from './notice.js'
import { list, MOST_LISTED } from './records.js'
import { write } from './writes.js'

/**
 * Counts the keys, asks, and deletes them.
 * @param {string} folder
 * @param {() => boolean} isWanted whether the user still waits for the question
 * @throws {import('./api.js').Problem} if they cannot be counted
 */
export async function deleteFolder(folder, isWanted) {
  const { count, revision } = await get(`v1/kv?prefix=${encode(folder)}&count_only=true`)
  const steps = count > MOST_LISTED ? ' That takes several steps, between which clients see the rest.' : ''
  const text = ['This deletes the ', keyCount(count), ' in ', nameOf(folder), ` and its subfolders, and releases locks among them.${steps}`]
  if (!isWanted() || !await ask('Delete this folder?', text, `Delete ${keyCount(count)}`)) return

  write({ verb: 'delete', subject: () => [keyCount(count), ' in ', nameOf(folder)], identity: [folder, revision] }, async ({ send, progress }) => {
    let deleted = 0
    let step = MOST_LISTED
    let cursor
    do {
      const page = await list(folder, { cursor, revision, hasFolders: false, limit: MOST_LISTED })
      for (let keys = page.entries; keys.length;) {
        const next = keys.slice(0, step)
        const range = { start_base64: btoa(next[0].key), end_base64: btoa(`${next[next.length - 1].key}\0`) }
        const body = { compare: [{ ...range, mod_revision: { le: revision } }], then: [{ op: 'delete', ...range }] }
        const response = await send('POST', 'v1/txn', { body }).catch(problem => {
          if (problem.code !== 'range_too_large' || next.length === 1) throw problem
          step = Math.ceil(next.length / 2)
        })
        if (!response) continue
        if (!response.succeeded) return { refusal: 'A key in it was written after the count. Delete the folder again to include it.' }
        deleted += next.length
        keys = keys.slice(next.length)
        const hasMore = keys.length || page.cursor
        if (hasMore && !progress(`Deleted so far: ${keyCount(deleted)}.`)) return { refusal: 'You have stopped it.' }
      }
      cursor = page.cursor
    } while (cursor)
    return {}
  })
}
