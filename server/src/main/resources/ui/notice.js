// What the page tells people: that it is loading, that something failed and what to do, and questions before something is lost.

import { get } from './api.js'
import { fromJson } from './bytes.js'
import { button, element, nameOf } from './dom.js'
import { link, linkToKey } from './route.js'
import { askForToken } from './sign-in.js'

export const loading = () => element('p', { class: 'loading' }, 'Loading…')

export const note = (...text) => element('p', { class: 'notice' }, text)
export const hint = (...text) => element('p', { class: 'hint' }, text)

/** Something that failed, with what to do about it. */
export function failure(problem) {
  const notice = element('div', { class: 'notice failure', role: 'alert' },
    element('strong', null, problem.title || 'That did not work'),
    problem.status !== 401 && element('p', null, sentence(problem.message)))
  if (problem.status === 401) notice.append(button('Enter a token', askForToken))
  if (problem.code === 'no_leader') notice.append(element('a', { href: '#cluster' }, 'Which nodes answer?'))
  if (problem.status === 403) showAllowed(notice)
  return notice
}

export const sentence = text => `${text[0].toUpperCase()}${text.slice(1)}${/[.?!]$/.test(text) ? '' : '.'}`

/** Roles of users can also allow a range, which has no page. */
const hasName = entry => ['key', 'key_base64', 'prefix', 'prefix_base64'].some(name => name in entry)

/** Leads to the keys that the token does allow. */
async function showAllowed(notice) {
  const { allow } = await get('v1/auth/tokens/self').catch(() => ({ allow: [] }))
  const links = allow.filter(entry => hasName(entry) && (entry.access === 'read' || entry.access === 'write')).map(entry => {
    const isKey = 'key' in entry || 'key_base64' in entry
    const name = fromJson(entry, isKey ? 'key' : 'prefix')
    return [element('a', { href: isKey ? linkToKey(name) : link('keys', { in: name }) }, nameOf(name)), ' ']
  })
  if (links.length) notice.append(element('p', null, 'This token may see: ', links))
}

/** Shows a dialog, and returns whether the user agreed. */
export function ask(question, text, verb, otherwise = 'Cancel') {
  return new Promise(resolve => {
    const dialog = element('dialog', { 'aria-label': question, onclose: () => { dialog.remove(); resolve(dialog.returnValue === 'yes') } },
      element('form', { method: 'dialog' },
        element('h2', null, question),
        element('p', null, text),
        element('div', { class: 'buttons' },
          element('button', { value: 'no', autofocus: true }, otherwise),
          element('button', { value: 'yes', class: 'danger' }, verb))))
    document.body.append(dialog)
    dialog.showModal()
  })
}
