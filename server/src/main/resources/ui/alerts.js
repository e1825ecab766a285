// What is wrong now: as a list, as a bar above the other views, in the tab's title, and for a screen reader.

import { button, element, moment, patch } from './dom.js'
import { readManual } from './help.js'
import { sentence } from './notice.js'
import { beat } from './pulse.js'
import { link } from './route.js'
import { ignore, isIgnored, isUrgent, verdictOf } from './verdict.js'

const bar = document.getElementById('alarm')
const news = document.getElementById('news')
let told = []

const distinct = (alerts, field) => [...new Set(alerts.map(alert => alert[field]))]
const keyOf = alert => `${alert.name} ${alert.member}`

/** A member is behind anyway while it or the leader is gone, so that is listed only once it has lasted. */
const isEcho = (alert, all) => alert.name === 'TrivetMemberBehind' && !alert.firing
  && all.some(({ severity, member = alert.member }) => severity === 'critical' && member === alert.member)

export function alertList(all) {
  const alerts = all.filter(alert => !isEcho(alert, all))
  return element('ul', { class: 'alerts panel', 'aria-label': 'What is wrong' },
    distinct([...alerts.filter(isUrgent), ...alerts], 'section').map(section => entry(alerts.filter(alert => alert.section === section))))
}

function entry(alerts) {
  const [{ section, title }] = alerts
  const [mood, word] = alerts.some(alert => alert.severity === 'critical') ? ['bad', 'Critical']
    : alerts.some(isUrgent) ? ['busy', 'Warning'] : ['', isIgnored(section) ? 'Ignored' : 'Not urgent yet']
  const toggle = () => {
    ignore(section, !isIgnored(section))
    beat()
  }
  const label = isIgnored(section) ? 'Heed again' : 'Ignore'
  return element('li', { id: `alert-${section}`, class: !mood && 'quiet' },
    element('strong', null, element('span', { class: `dot ${mood}`, role: 'img', title: word }), title),
    element('div', null, alerts.map(({ summary, since }) =>
      element('p', null, summary, ' ', element('span', { class: 'hint' }, `· since ${moment(since, true)}`)))),
    element('p', { class: 'buttons' },
      element('a', { href: link('help', { section }), 'aria-label': `What to do: ${title}` }, 'What to do'),
      /^(space|a-quota)-/.test(section) && element('a', { href: '#usage' }, 'What fills the store'),
      mood !== 'bad' && alerts.some(alert => alert.firing) && button(label, toggle, { 'aria-label': `${label}: ${title}` })))
}

/** @param view the name of the view that is shown */
export function showAlarm({ cluster, problem }, view) {
  const urgent = cluster?.alerts.filter(isUrgent) ?? []
  const titles = distinct(urgent, 'title')
  const first = cluster && problem ? (problem.status ? problem.title : 'No answer') : titles[0]
  document.title = `${first ? `⚠ ${first} · ` : ''}${view[0].toUpperCase()}${view.slice(1)} · Trivet`
  bar.hidden = !urgent.length || view === 'cluster'
  if (!cluster) return
  if (cluster.alerts.length && !problem) readManual().catch(() => {}) // now, as the node may be gone when it is needed
  const { mood, title } = verdictOf(cluster)
  bar.className = `alarm ${problem ? '' : `is-${mood}`}`
  patch(bar, urgent.length ? [
    element('strong', null, `${problem ? 'Last known: ' : ''}${title}.`), ` ${titles.map(sentence).join(' ')} `, element('u', null, 'Details'),
  ] : [])
  const fresh = urgent.filter(alert => !told.includes(keyOf(alert)))
  if (fresh.length) news.textContent = fresh.map(alert => `${alert.title}: ${alert.summary}.`).join(' ')
  else if (told.length > urgent.length) news.textContent = urgent.length ? '' : 'No alert is urgent any more.'
  told = urgent.map(keyOf)
}
