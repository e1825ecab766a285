// Who may do what.

import { get } from './api.js'
import { fromJson } from './bytes.js'
import { button, duration, element, nameOf } from './dom.js'
import { ask, failure, loading } from './notice.js'
import { field } from './value-field.js'
import { write } from './writes.js'

const ACCESS = ['read', 'write', 'backup', 'operate', 'admin']
const isRange = entry => 'start' in entry || 'start_base64' in entry
const isOfKeys = access => access === 'read' || access === 'write'

export function tokensView() {
  const own = element('p', { class: 'hint' })
  const content = element('div', null, loading())
  const form = creation()
  let known // the ids at the first read
  let failed
  let asked = 0

  async function load() {
    const mine = ++asked
    try {
      const self = await get('v1/auth/tokens/self')
      own.replaceChildren('You are signed in as ', element('strong', null, self.name || self.id), '.')
      const { tokens } = await get('v1/auth/tokens')
      if (mine !== asked) return
      failed = undefined
      known ??= new Set(tokens.map(({ id }) => id))
      content.replaceChildren(
        tokens.length ? element('ul', { class: 'tokens' }, tokens.map(entry)) : element('p', { class: 'notice' }, 'There are no tokens but the root token.'))
      form.hidden = false
    } catch (problem) {
      if (mine !== asked) return
      failed = problem
      content.replaceChildren(failure(problem))
    }
  }

  const entry = json => element('li', null,
    element('strong', null, json.name || json.id),
    element('span', null, json.allow.map(allowed)),
    element('span', { class: 'hint' }, json.remaining ? `expires in ${duration(json.remaining)}` : 'does not expire', !known.has(json.id) && ' · new'),
    button('Revoke', () => revoke(json), { id: `revoke-${json.id}`, class: 'danger', 'aria-label': `Revoke ${json.name || json.id}` }))

  return {
    element: element('section', { class: 'page', 'aria-label': 'Tokens' }, element('h1', null, 'Tokens'), own, content, form),
    navigate: load,
    written: load,
    pulse: ({ problem }) => !problem && failed?.passes && load(),
  }
}

async function revoke({ id, name }) {
  if (!await ask(`Revoke ${name || id}?`, 'It ends at once, on all nodes. Programs that use it are refused.', 'Revoke')) return
  write({ verb: 'revoke', subject: () => `the token ${name || id}`, identity: [id] }, async ({ send }) => {
    await send('DELETE', `v1/auth/tokens/${id}`, { gone: 'token_not_found', hasKey: false }) // no id is used twice
    return {}
  })
}

function creation() {
  const name = element('input', { id: 'token-name', required: true, maxlength: '200', autocomplete: 'off' })
  const access = element('select', { id: 'token-access', onchange: () => (prefix.disabled = !isOfKeys(access.value)) },
    ACCESS.map(word => element('option', null, word)))
  // The notation of the command line: a bare shop would also cover shopping/.
  const prefix = element('input', {
    id: 'token-prefix', placeholder: 'all keys, or shop/', spellcheck: 'false', autocomplete: 'off', pattern: '.*/|.+[*]',
    title: 'End the prefix with a slash, as in shop/. For every key that starts with shop, write shop*.',
  })
  const ttl = element('input', { id: 'token-ttl', placeholder: 'never, or 24h, 90d', autocomplete: 'off' })
  const submit = event => {
    event.preventDefault()
    const entry = isOfKeys(access.value) ? { access: access.value, prefix: prefix.value.replace(/\*$/, '') } : { access: access.value }
    const body = { name: name.value, allow: [entry], ttl: ttl.value || undefined }
    write({ verb: 'create', subject: () => `the token ${body.name}`, identity: [body] }, async ({ send }) => {
      const { token: secret } = await send('POST', 'v1/auth/tokens', { body })
      if (name.value === body.name) name.value = '' // so that one more click creates no second token
      return { detail: secret ? shown(secret) : 'Its secret was lost with the first response, and cannot be shown. Revoke it, and create another.' }
    })
  }
  return element('form', { class: 'editor', onsubmit: submit, hidden: true },
    element('h2', null, 'New token'),
    element('div', { class: 'fields' }, field('Name', name), field('May', access), field('Keys that begin with', prefix), field('Expires after', ttl)),
    element('div', { class: 'buttons' }, element('button', { class: 'primary' }, 'Create')))
}

const shown = secret => [
  element('p', null, 'Copy it now. It is not shown again.'),
  element('input', { readonly: true, value: secret, 'aria-label': 'The new token', onfocus: event => event.target.select() }),
]

function allowed(entry) {
  if (!isOfKeys(entry.access)) return `${entry.access} `
  if (isRange(entry)) return `${entry.access} a range of keys `
  const isPrefix = 'prefix' in entry || 'prefix_base64' in entry
  const name = fromJson(entry, isPrefix ? 'prefix' : 'key')
  return element('span', null, `${entry.access} `, isPrefix && name === '' ? 'all keys' : nameOf(name), isPrefix && name !== '' ? '… ' : ' ')
}
