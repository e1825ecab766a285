// Who may do what.

import { get, request, token } from './api.js'
import { fromJson } from './bytes.js'
import { button, duration, element, nameOf } from './dom.js'
import { ask, failure, loading } from './notice.js'

const ACCESS = ['read', 'write', 'backup', 'operate', 'admin']
const isRange = entry => 'start' in entry || 'start_base64' in entry
const isOfKeys = access => access === 'read' || access === 'write'

export function tokensView() {
  const own = element('p', { class: 'hint' })
  const content = element('div', null, loading())
  const made = element('div')

  async function load() {
    try {
      const self = await get('v1/auth/tokens/self')
      own.replaceChildren('You are signed in as ', element('strong', null, self.name || self.id), '. ', button('Sign out', signOut))
      const { tokens } = await get('v1/auth/tokens')
      content.replaceChildren(
        tokens.length ? element('ul', { class: 'tokens' }, tokens.map(entry)) : element('p', { class: 'notice' }, 'There are no tokens but the root token.'),
        creation())
    } catch (problem) {
      content.replaceChildren(failure(problem))
    }
  }

  const entry = json => element('li', null,
    element('strong', null, json.name || json.id),
    element('span', null, json.allow.map(allowed)),
    element('span', { class: 'hint' }, json.remaining ? `ends in ${duration(json.remaining)}` : 'does not end'),
    button('Revoke', () => revoke(json), { class: 'danger', 'aria-label': `Revoke ${json.name || json.id}` }))

  async function revoke(json) {
    if (!await ask(`Revoke ${json.name || json.id}?`, 'It ends at once, on all nodes. Programs that use it are refused.', 'Revoke')) return
    await request('DELETE', `v1/auth/tokens/${json.id}`).then(load, problem => content.prepend(failure(problem)))
  }

  function creation() {
    const field = (label, input) => element('div', { class: 'field' }, element('label', { for: input.id }, label), input)
    const name = element('input', { id: 'token-name', required: true, maxlength: '200', autocomplete: 'off' })
    const access = element('select', { id: 'token-access', onchange: () => (prefix.disabled = !isOfKeys(access.value)) },
      ACCESS.map(word => element('option', null, word)))
    const prefix = element('input', { id: 'token-prefix', placeholder: 'all keys', spellcheck: 'false', autocomplete: 'off' })
    const ttl = element('input', { id: 'token-ttl', placeholder: 'never, or 24h, 90d', autocomplete: 'off' })
    const submit = async event => {
      event.preventDefault()
      const entry = isOfKeys(access.value) ? { access: access.value, prefix: prefix.value } : { access: access.value }
      try {
        const body = { name: name.value, allow: [entry], ttl: ttl.value || undefined }
        const { token: secret } = await (await request('POST', 'v1/auth/tokens', { body })).json()
        made.replaceChildren(element('div', { class: 'notice', role: 'status' },
          element('strong', null, `The token of ${name.value}`),
          element('p', null, 'Copy it now. It is not shown again.'),
          element('input', { readonly: true, value: secret, 'aria-label': 'The new token', onfocus: event => event.target.select() })))
        load()
      } catch (problem) {
        made.replaceChildren(failure(problem))
      }
    }
    return element('form', { class: 'editor', onsubmit: submit },
      element('h2', null, 'New token'),
      element('div', { class: 'fields' }, field('Name', name), field('May', access), field('Keys that begin with', prefix), field('Ends after', ttl)),
      element('div', { class: 'buttons' }, element('button', { class: 'primary' }, 'Create')))
  }

  return {
    element: element('section', { class: 'page', 'aria-label': 'Tokens' }, element('h1', null, 'Tokens'), own, made, content),
    navigate: load,
  }
}

function allowed(entry) {
  if (!isOfKeys(entry.access)) return `${entry.access} `
  if (isRange(entry)) return `${entry.access} a range of keys `
  const isPrefix = 'prefix' in entry || 'prefix_base64' in entry
  const name = fromJson(entry, isPrefix ? 'prefix' : 'key')
  return element('span', null, `${entry.access} `, isPrefix && name === '' ? 'all keys' : nameOf(name), isPrefix && name !== '' ? '… ' : ' ')
}

function signOut() {
  token.forget()
  location.reload()
}
