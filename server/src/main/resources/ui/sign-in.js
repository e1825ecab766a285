// Asks for a token as soon as the node wants one, and forgets it on request.

import { token } from './api.js'
import { button, element } from './dom.js'
import { beat } from './pulse.js'

/** What chats and word processors put around a pasted token. */
const WRAPPING = /^[\s\p{Cf}\p{Quotation_Mark}`]+|[\s\p{Cf}\p{Quotation_Mark}`]+$/gu

const signOut = document.getElementById('sign-out')
let dialog

export function askForToken() {
  if (dialog) return
  const secret = element('input', { type: 'password', id: 'secret', required: true, autofocus: true, autocomplete: 'off' })
  const mistake = element('p', { class: 'shortage', role: 'alert' })
  const submit = event => {
    event.preventDefault()
    const entered = secret.value.replace(WRAPPING, '')
    if (!/^[ -~]+$/.test(entered)) { // a browser would refuse to send it
      mistake.textContent = 'This is no token: it has a character that no token has. Copy it again.'
      return secret.select()
    }
    token.set(entered)
    signOut.hidden = false
    dialog.close()
    askOnce()
    dispatchEvent(new Event('hashchange')) // has the view read again
    beat()
  }
  const close = () => {
    dialog.remove()
    dialog = null
  }
  dialog = element('dialog', { onclose: close, 'aria-labelledby': 'sign-in' },
    element('form', { onsubmit: submit },
      element('h2', { id: 'sign-in' }, 'A token is needed'),
      element('label', { for: 'secret' }, token.get() ? 'This one is not valid, or not any more. Another one:' : 'Token'),
      secret,
      mistake,
      element('p', { class: 'hint' }, 'It is kept until this tab is closed, and sent to this node alone.'),
      element('div', { class: 'buttons' },
        button('Cancel', () => dialog.close()),
        element('button', { class: 'primary' }, 'Sign in'))))
  document.body.append(dialog)
  dialog.showModal()
}

/** Who cancels is not asked again, but finds a button beside what could not be read. */
const askOnce = () => addEventListener('unauthenticated', askForToken, { once: true })
askOnce()

signOut.hidden = token.get() === null
signOut.addEventListener('click', () => {
  token.forget()
  location.reload()
})
