// The cluster at a glance: whether it works, what is wrong, the last hour, and the load.

import { alertList } from './alerts.js'
import { chartsPart, pageOf } from './charts.js'
import { button, element, moment, number, patch, seconds, update } from './dom.js'
import { loadPart } from './load.js'
import { failure, loading, sentence } from './notice.js'
import { state } from './pulse.js'
import { link } from './route.js'
import { askForToken } from './sign-in.js'
import { verdictOf } from './verdict.js'

export function clusterView() {
  const refusal = element('div', null, loading())
  const top = element('div')
  const alerts = element('div')
  const facts = element('p', { class: 'hint' })
  const charts = chartsPart()
  const load = loadPart()
  const known = element('div', { hidden: true }, alerts, charts.element, load.element, facts)

  function show({ cluster, problem }) {
    if (cluster || problem) update(refusal, problem && (!cluster || problem.status === 401) ? refused(problem) : [])
    if (!cluster) return
    known.hidden = false
    known.className = problem ? 'is-old' : ''
    const { mood, title, text } = problem ? lost(state) : verdictOf(cluster)
    patch(top, element('div', { class: `verdict panel is-${mood}` },
      element('h2', null, title), element('p', null, text), cluster.takeover ? takeover(cluster.takeover) : '',
      cluster.archive ? archive(cluster.archive) : ''))
    patch(alerts, cluster.alerts.length ? alertList(cluster.alerts) : [])
    patch(facts, `Cluster ${cluster.cluster_id} as ${cluster.node} sees it · term ${number(cluster.term)} · revision ${number(cluster.revision)}`)
    charts.pulse()
    load.pulse()
  }

  return {
    element: element('section', { class: 'page cluster', 'aria-label': 'Cluster' },
      element('h1', { class: 'unseen' }, 'Cluster'), refusal, top, known),
    navigate: () => show(state),
    pulse: show,
    close: charts.close,
  }
}

/** Without a leader, a node that has just started may not know the token yet. */
const refused = problem => (problem.code !== 'no_leader' ? failure(problem) : element('div', { class: 'notice failure', role: 'alert' },
  element('strong', null, problem.title),
  element('p', null, 'So this node cannot check your token. The root token works without a leader.'),
  element('div', { class: 'buttons' },
    element('a', { href: link('help', { section: 'there-is-no-leader' }) }, 'What to do'), button('Enter a token', askForToken))))

function lost({ cluster, problem, time }) {
  const others = cluster.members.filter(member => member.id !== cluster.node)
  return {
    mood: 'bad',
    title: `${problem.title}: this page shows the state of ${moment(time, true)}`,
    text: [`Then ${cluster.node} said: “${verdictOf(cluster).title}.” `, problem.status ? `${sentence(problem.message)} ` : 'The page keeps trying. ',
      others.length > 0 && ['Other nodes have this page too: ', others.map((member, i) => [i > 0 && ', ', pageOf(member)])]],
  }
}

const archive = ({ complete, age_seconds: age }) => element('p', { class: 'hint' }, complete
  ? `The archive is complete up to ${moment(complete, true)}, ${seconds(Math.ceil(age))} ago.`
  : `The archive has not been complete for ${seconds(Math.ceil(age))}, so a restore from it may fail.`)

const takeover = ({ time, members, lost, revision }) => element('p', { class: 'hint' },
  `Takeover at ${moment(time)}: ${members.join(', ')} went on from revision ${number(revision)} without ${lost.join(', ')}.`)
