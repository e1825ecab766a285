// Every write of the page, and what became of it. The reports stand at the foot of the screen, and outlive the view that began the write.
// Nothing is sent again unless the user asks for it.

import { json } from './api.js'
import { button, element, update } from './dom.js'
import { failure } from './notice.js'

const VERBS = {
  save: ['Saving', 'saved'], delete: ['Deleting', 'deleted'], restore: ['Restoring', 'restored'], create: ['Creating', 'created'],
  revoke: ['Revoking', 'revoked'],
}

/** @typedef {import('./api.js').Problem} Problem */
/** @typedef {string | Node | (string | Node)[]} Content */

/**
 * @typedef {object} Call
 * @property {object} [body]
 * @property {string} [gone] the code of the error that says that nothing is left to do
 * @property {boolean} [hasKey] false if the call accepts no idempotency key. Repeating it must then be harmless
 */

/**
 * @typedef {object} Task
 * @property {(method: string, path: string, call?: Call) => Promise<any>} send returns the response's JSON once the request is known to be
 *     applied, and throws once it is known not to be
 * @property {(text: string) => boolean} progress tells how much of a write in several steps is applied; false if the user has asked to stop
 */

/**
 * @typedef {object} Result
 * @property {Content} [refusal] why the write was not applied
 * @property {Content} [detail] what else there is to say of an applied write. It stays until it is dismissed
 */

const reports = /** @type {HTMLElement} */ (document.getElementById('writes'))

/** @type {Map<string, {result: Promise<any>, retry?: () => void}>} the writes whose outcome is not known yet, by their identity */
const pending = new Map()

/** The user has dismissed a write whose outcome is unknown. */
const DISMISSED = Symbol()

/** A proxy's error has no `outcome`. Its 4xx means that it has not forwarded the request. @param {Problem} problem */
const isRefusal = ({ fields, status }) => (fields.outcome ? fields.outcome === 'not_applied' : status >= 400 && status < 500)

/** @param {string} selector */
const clear = selector => reports.querySelectorAll(selector).forEach(report => report.remove())

/** A report can appear under the pointer, between the two halves of a double click. @type {(label: string, act: () => void) => Node} */
const choice = (label, act) => button(label, (/** @type {MouseEvent} */ event) => event.detail < 2 && act())

/**
 * Runs a write, and reports on it. A write that equals one under way joins it, and retries it if its outcome is unknown.
 *
 * @template {Result} R
 * @param {{verb: keyof typeof VERBS, subject: () => Content, identity: unknown[]}} what `identity` is all that tells it from other writes
 * @param {(task: Task) => Promise<R>} run
 * @returns {Promise<R | undefined>} undefined if it has failed, or was dismissed
 */
export function write({ verb, subject, identity }, run) {
  const id = JSON.stringify([verb, ...identity])
  const earlier = pending.get(id)
  earlier?.retry?.()
  if (earlier) return earlier.result

  const [doing, done] = VERBS[verb]
  const [title, choices, details] = [element('p'), element('div', { class: 'buttons' }), element('div', { class: 'detail' })]
  const report = element('div', null, title, choices, details)
  const stop = choice('Stop', () => {
    isStopped = true
    showBusy()
  })
  const dismiss = choice('Dismiss', () => report.remove())
  let isStopped = false
  let progress = ''
  /** @type {{result: Promise<any>, retry?: () => void}} */
  const self = { result: Promise.resolve().then(settle) }

  /** @type {(state: string, headline: string, detail?: Content, ...buttons: Node[]) => void} */
  function show(state, headline, detail, ...buttons) {
    report.className = state
    update(title, element('strong', null, headline), ' ', subject())
    update(details, progress && element('p', null, progress), detail)
    if (choices.firstChild !== buttons[0]) choices.replaceChildren(...buttons) // a click needs its button to stay
    if (state !== 'busy') dispatchEvent(new Event('written'))
  }

  const showBusy = () => show('busy', `${doing}…`, isStopped ? 'It stops after the step that has been sent.' : '', ...(progress && !isStopped ? [stop] : []))

  /** @type {(problem: Problem) => Promise<boolean>} */
  const askToRetry = problem => new Promise(resolve => {
    self.retry = () => resolve(true)
    show('unknown', `Unknown whether ${done}:`,
      [element('p', null, `It may have been ${done}, or may still be. Trying again finds out, and never does it twice.`), failure(problem)],
      choice('Try again', self.retry), choice('Dismiss', () => resolve(false)))
  })

  /** @type {Task['send']} */
  async function send(method, path, { body, gone, hasKey = true } = {}) {
    const headers = hasKey ? { 'Idempotency-Key': `ui-${crypto.getRandomValues(new Uint32Array(4)).join('-')}` } : undefined
    for (let isRetry = false; ; isRetry = true) {
      try {
        return await json(method, path, { body, headers })
      } catch (thrown) {
        const problem = /** @type {Problem} */ (thrown)
        if (problem.fields.outcome === 'applied' || (gone && problem.code === gone)) return problem.fields
        if (!isRetry && isRefusal(problem)) throw problem // the refusal of a retry says nothing of the attempts before it
        if (!await askToRetry(problem)) throw DISMISSED
        self.retry = undefined
        showBusy()
      }
    }
  }

  async function settle() {
    const failed = () => (progress ? `Only partly ${done}:` : `Not ${done}:`)
    try {
      const result = await run({ send, progress: text => ((progress = text), showBusy(), !isStopped) })
      if (result.refusal) {
        show('refused', failed(), result.refusal, dismiss)
      } else {
        progress = ''
        show(result.detail ? 'applied stays' : 'applied', `${done[0].toUpperCase()}${done.slice(1)}:`, result.detail, dismiss)
        // After this change, an equal write is a new intention. Only its own button retries the unknown one.
        for (const [other, { retry }] of pending) if (retry) pending.delete(other)
      }
      return result
    } catch (problem) {
      if (problem === DISMISSED) report.remove()
      else show('refused', failed(), failure(problem), dismiss)
    } finally {
      if (pending.get(id) === self) pending.delete(id)
    }
  }

  clear('.refused, .applied:not(.stays)')
  pending.set(id, self)
  reports.prepend(report)
  showBusy()
  reports.scrollTop = 0
  return self.result
}

addEventListener('click', ({ target }) => target instanceof Element && target.closest('a') && clear('.applied:not(.stays)'))
addEventListener('beforeunload', event => reports.querySelector('.busy, .unknown') && event.preventDefault())

// The style keeps this room free when it scrolls. A report must not cover the button that has caused it either.
new ResizeObserver(() => {
  document.documentElement.style.setProperty('--reports', `${reports.offsetHeight}px`)
  const pressed = document.querySelector('main button:focus')
  const box = pressed?.getBoundingClientRect()
  if (box && box.bottom > 0 && box.top < innerHeight) pressed?.scrollIntoView({ block: 'nearest' })
}).observe(reports)
