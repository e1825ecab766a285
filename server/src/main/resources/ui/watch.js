// A watch that goes on by itself. It reads lines with fetch, as an EventSource does not tell why it was refused, and can send no token.

import { request } from './api.js'
import { encode } from './bytes.js'

const SILENCE_MILLIS = 25_000 // a node sends something every 10 s
const LONGEST_PAUSE_MILLIS = 8_000
const DENIED_PAUSE_MILLIS = 30_000 // or the page itself would raise the alert about denied clients

/** The objects of an answer with one in each line. `alive` is called whenever something comes. */
async function* lines(answer, alive) {
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader()
  let parts = []
  for (;;) {
    const { done, value } = await reader.read()
    if (done) return
    alive()
    const [first, ...others] = value.split('\n')
    parts.push(first)
    for (const next of others) {
      yield JSON.parse(parts.join(''))
      parts = [next]
    }
  }
}

/**
 * Watches all keys with a prefix until `signal` is aborted.
 *
 * @param place where to go on: `next` is a revision, or null for now, and `incarnation` is that revision's cluster. It moves along, for a
 *     watch that takes over
 * @param on `changes(list, revision)`, `live(isLive, problem)`, and `gap()` when changes were missed, because the connection was lost for
 *     too long or the cluster was replaced
 */
export async function watch(prefix, place, signal, on) {
  let pause = 500
  while (!signal.aborted) {
    const connection = new AbortController()
    const end = () => connection.abort()
    signal.addEventListener('abort', end)
    let silence = setTimeout(end, SILENCE_MILLIS)
    try {
      const from = place.next === null ? '' : `&from=${place.next}`
      const answer = await request('GET', `v1/watch?prefix=${encode(prefix)}${from}`, {
        headers: { Accept: 'application/x-ndjson', ...(from && place.incarnation && { 'Kv-Incarnation': place.incarnation }) },
        signal: connection.signal,
      })
      place.incarnation = answer.headers.get('Kv-Incarnation') ?? place.incarnation
      on.live(true)
      const alive = () => {
        clearTimeout(silence)
        silence = setTimeout(end, SILENCE_MILLIS)
      }
      for await (const message of lines(answer, alive)) {
        if (message.problem) throw Object.assign(new Error(message.problem.detail), message.problem)
        on.changes(message.changes, message.revision)
        if (!message.more) place.next = message.revision + 1
        pause = 500
      }
      if (!signal.aborted) on.live(false)
    } catch (problem) {
      if (signal.aborted) return
      on.live(false, problem)
      if ([401, 403].includes(problem.status)) pause = DENIED_PAUSE_MILLIS
      if (['compacted', 'future_revision'].includes(problem.code)) {
        place.next = null
        on.gap()
      }
    } finally {
      clearTimeout(silence)
      signal.removeEventListener('abort', end)
    }
    await new Promise(resolve => {
      setTimeout(resolve, pause)
      if (pause === DENIED_PAUSE_MILLIS) addEventListener('hashchange', resolve, { once: true }) // as after a new token
    })
    pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)
  }
}
