// How the cluster is, in one sentence.

const IGNORED = 'trivet-ignored '

/** Alerts that mean that requests fail, although there is a leader. */
const FAILING = ['TrivetAuditFails', 'TrivetCertificateExpired', 'TrivetStoreStopsWrites', 'TrivetWritesUnknown', 'TrivetClientsRefused']

/** A warning that is known, such as that of a cluster with daily backups, would hide the next one. This browser remembers it. */
export const isIgnored = section => localStorage.getItem(IGNORED + section) !== null
export const ignore = (section, isOn) => (isOn ? localStorage.setItem(IGNORED + section, '') : localStorage.removeItem(IGNORED + section))

/** A critical alert counts at once, a warning when it has lasted. */
export const isUrgent = alert => alert.severity === 'critical' || (alert.firing && !isIgnored(alert.section))

const answers = member => member.role !== 'unreachable'

/** Such a member takes no writes, but does not block them either. */
const waitsForSpace = member => member.shortage && member.total_bytes

/** Returns a `mood`, a `title`, and a `text` about writes and further failures. */
export function verdictOf({ node, leader, members, alerts }) {
  const voters = members.filter(member => member.votes)
  const majority = Math.floor(voters.length / 2) + 1
  const working = voters.filter(member => answers(member) && !waitsForSpace(member)).length
  const spare = working - majority
  const broken = text => ({ mood: 'bad', title: 'The cluster does not work', text })
  const troubled = text => ({ mood: 'busy', title: 'The cluster works, but needs attention', text })
  if (spare < 0) {
    return broken(`Writes are not possible: they need ${majority} of the ${voters.length} nodes that vote, and ${node} finds only ${working}.`
      + (voters.length - working >= majority ? ` If only the network to ${node} has failed, the others may still work.` : ''))
  }
  if (!leader) return broken('Writes are not possible until the nodes have elected a leader. That usually takes a few seconds.')
  if (!members.some(member => member.id === leader && answers(member))) {
    return {
      ...troubled(`${node} does not reach the leader, ${leader}. Either that has just failed, or only the network between the two.`),
      title: 'The cluster needs attention',
    }
  }
  if (members.some(member => !member.observer && member.shortage && !waitsForSpace(member))) {
    return { ...broken('Writes of new data are refused until there is space. Reads and deletions work.'), title: 'The cluster does not work fully' }
  }
  const more = voters.length > working ? ' more' : ''
  const reserve = spare ? `will go on if ${spare === 1 ? `one${more} node fails` : `${spare}${more} nodes fail`}`
    : `will stop if ${voters.length === 1 ? leader : `one${more} node`} fails`
  if (alerts.some(alert => isUrgent(alert) && FAILING.includes(alert.name))) {
    return { ...troubled(`It has a leader, but requests may fail. It ${reserve}.`), title: 'The cluster needs attention' }
  }
  const text = `Reads and writes are possible, ${spare ? 'and' : 'but'} ${reserve}.`
  const isTroubled = alerts.some(alert => isUrgent(alert) && alert.name !== 'TrivetQuotaNearlyFull') // a quota is one team's trouble
  return members.every(answers) && !isTroubled ? { mood: 'good', title: 'The cluster works', text } : troubled(text)
}
