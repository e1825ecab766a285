// Asks the node every two seconds how the cluster is. Everything else that is live follows this: views read again when the revision has
// changed, and a lost connection shows here first.

import { get, Problem } from './api.js'

const INTERVAL_MILLIS = 2_000
const HIDDEN_MILLIS = 30_000 // a hidden tab shows alerts in its title
const FIGURES_MILLIS = 9_500 // nodes have new figures every 10 s
const LATE_MILLIS = 3_000 // a node waits half a second for the other members

const listeners = []
let timer

/** What is known: the last answer of /v1/cluster with its time, and the problem if the newest question has failed. */
export const state = { cluster: null, time: null, problem: null }

/** Has `listener(state)` called after each answer. */
export const onPulse = listener => listeners.push(listener)

const tell = () => listeners.forEach(listener => listener(state))

export async function beat() {
  clearTimeout(timer)
  const late = setTimeout(() => {
    state.problem ??= new Problem(0, { title: 'This node does not answer in time' })
    tell()
  }, LATE_MILLIS)
  try {
    state.cluster = await get('v1/cluster')
    state.time = Date.now()
    state.problem = null
  } catch (problem) {
    state.problem = problem
  }
  clearTimeout(late)
  tell()
  clearTimeout(timer)
  // After 401 the next token starts the pulse again. Otherwise the page itself would raise the alert about denied clients.
  if (state.problem?.status !== 401) timer = setTimeout(beat, document.hidden ? HIDDEN_MILLIS : INTERVAL_MILLIS)
}

/** Makes a function for each pulse. It calls `read` every 10 s, while the tab is seen and the node answers. */
export function seldom(read) {
  let next = 0
  return async () => {
    if (!state.cluster || state.problem || document.hidden || performance.now() < next) return
    const due = performance.now() + FIGURES_MILLIS
    next = Infinity
    await read().finally(() => (next = due))
  }
}

document.addEventListener('visibilitychange', () => document.hidden || beat())
addEventListener('online', beat)
