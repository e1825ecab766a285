// Calls of the HTTP API. Every failure is a Problem, which says what people can do.

const ROOT = new URL('..', import.meta.url) // a proxy may have put the node below some path
const TOKEN = 'trivet-token'
const READ_MILLIS = 15_000
const WRITE_MILLIS = 30_000

export class Problem extends Error {
  /**
   * @param {number} status 0 when there was no response
   * @param {Record<string, any>} fields those of the response
   */
  constructor(status, fields) {
    super(fields.detail || fields.title)
    this.status = status
    this.fields = fields
    this.code = fields.code
    this.title = fields.title
  }

  /** Whether the same request may succeed a little later. */
  get passes() {
    return this.status === 0 || this.status === 429 || this.status >= 500
  }
}

/** The token is kept for this tab alone, and sent in a header alone. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN),
  set: (/** @type {string} */ secret) => sessionStorage.setItem(TOKEN, secret),
  forget: () => sessionStorage.removeItem(TOKEN),
}

const unreachable = () =>
  new Problem(0, { code: 'unreachable', title: 'This node does not answer', detail: 'Does it run, and is this machine online?' })

/** @typedef {{body?: object, headers?: Record<string, string>, signal?: AbortSignal}} Options */

/**
 * Sends a request and returns the response, if its status is good.
 * @param {string} method
 * @param {string} path
 * @param {Options} options
 */
export async function request(method, path, { body, headers = {}, signal } = {}) {
  const secret = token.get()
  let answer
  try {
    answer = await fetch(new URL(path, ROOT), {
      method,
      body: body && JSON.stringify(body),
      headers: secret ? { ...headers, Authorization: `Bearer ${secret}` } : headers,
      signal: signal ?? AbortSignal.timeout(method === 'GET' ? READ_MILLIS : WRITE_MILLIS),
      cache: 'no-store',
      credentials: 'omit',
    })
  } catch (failure) {
    if (signal?.aborted) throw failure
    throw unreachable()
  }
  if (answer.ok) return answer
  const fields = await answer.json().catch(() => ({ title: `The answer was ${answer.status} ${answer.statusText}` }))
  const problem = new Problem(answer.status, fields)
  if (answer.status === 401) dispatchEvent(new CustomEvent('unauthenticated'))
  throw problem
}

/**
 * Like `request`, but returns the response's JSON; an empty object if it has no body.
 * @type {(method: string, path: string, options?: Options) => Promise<any>}
 */
export async function json(method, path, options) {
  const response = await request(method, path, options)
  return response.status === 204 ? {} : response.json().catch(() => Promise.reject(unreachable()))
}

/** @type {(path: string, options?: Options) => Promise<any>} */
export const get = (path, options) => json('GET', path, options)
