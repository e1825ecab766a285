// Shows the view that the address names, and how the connection is.

import { showAlarm } from './alerts.js'
import { get } from './api.js'
import { changesView } from './changes.js'
import { clusterView } from './cluster.js'
import { element } from './dom.js'
import './focus.js'
import { helpView } from './help.js'
import { keysView } from './keys.js'
import { leasesView } from './leases.js'
import { locksView } from './locks.js'
import { beat, onPulse, state } from './pulse.js'
import { current } from './route.js'
import './sign-in.js'
import { tokensView } from './tokens.js'
import { usageView } from './usage.js'

// Each makes an object with an `element`; `navigate(parameters)`, called whenever the address has changed; `pulse(state)`;
// `written()`, called when a write of this page may have changed something; and `close()`.
const VIEWS = {
  keys: keysView, changes: changesView, locks: locksView, leases: leasesView, cluster: clusterView, tokens: tokensView, help: helpView,
  usage: usageView,
}

const main = document.getElementById('main')
const connection = document.getElementById('connection')
let shown
let view

function show() {
  const { view: name, parameters } = current()
  const known = Object.hasOwn(VIEWS, name) ? name : 'cluster'
  if (known !== shown) {
    view?.close?.()
    view = VIEWS[known]()
    shown = known
    main.replaceChildren(view.element)
    for (const tab of document.querySelectorAll('header nav a')) {
      if (tab.hash === `#${known}`) tab.setAttribute('aria-current', 'page')
      else tab.removeAttribute('aria-current')
    }
    showAlarm(state, shown)
  }
  view.navigate?.(parameters)
}

function showConnection({ cluster, problem }) {
  const [mood, text] =
    problem?.status === 401 ? ['bad', 'Not signed in']
    : problem ? ['bad', problem.status ? problem.title : 'Connection lost; trying again']
    : cluster.leader ? ['good', `${cluster.leader} leads`]
    : ['bad', 'No leader']
  if (connection.textContent !== text) connection.replaceChildren(element('span', { class: `dot ${mood}` }), text)
}

/** Where tokens are off, there is nothing to show about them. */
async function showTokens() {
  const isOn = await get('v1/auth/tokens/self').then(() => true, problem => ![0, 404].includes(problem.status))
  document.querySelector('header nav a[href="#tokens"]').hidden = !isOn
}

document.getElementById('skip').addEventListener('click', () => main.focus())
addEventListener('hashchange', show)
addEventListener('written', () => view.written?.())
onPulse(state => {
  showConnection(state)
  showAlarm(state, shown)
  view.pulse?.(state)
})
show()
beat()
showTokens()
