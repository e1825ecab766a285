// How the cluster is, in one sentence.

/** A critical alert counts at once, a warning when it has lasted. */
export const isUrgent = alert => alert.severity === 'critical' || alert.firing

const answers = member => member.role !== 'unreachable'

/** Such a member takes no writes, but does not block them either. */
const waitsForSpace = member => member.shortage && member.total_bytes

/** Returns a `mood`, a `title`, and a `text` about writes and further failures. */
export function verdictOf({ node, leader, members, alerts }) {
  const voters = members.filter(member => !member.observer && member.role !== 'learner')
  const majority = Math.floor(voters.length / 2) + 1
  const working = voters.filter(member => answers(member) && !waitsForSpace(member)).length
  const spare = working - majority
  const broken = text => ({ mood: 'bad', title: 'The cluster does not work', text })
  if (spare < 0) {
    return broken(`Writes are not possible: they need ${majority} of the ${voters.length} nodes that vote, and ${node} finds only ${working}.`
      + (voters.length - working >= majority ? ` If only the network to ${node} has failed, the others may still work.` : ''))
  }
  if (!members.some(member => member.id === leader && answers(member))) {
    return broken('Writes are not possible until the nodes have elected a leader. That usually takes a few seconds.')
  }
  if (voters.some(member => member.shortage && !waitsForSpace(member))) {
    return { ...broken('Writes of new data are refused until there is space. Reads and deletions work.'), title: 'The cluster does not work fully' }
  }
  const isWell = members.every(answers) && !alerts.some(isUrgent)
  const more = voters.length > working ? ' more' : ''
  const reserve = spare ? `and will go on if ${spare === 1 ? `one${more} node fails` : `${spare}${more} nodes fail`}`
    : `but will stop if ${voters.length === 1 ? leader : `one${more} node`} fails`
  return {
    mood: isWell ? 'good' : 'busy',
    title: isWell ? 'The cluster works' : 'The cluster works, but needs attention',
    text: `Reads and writes are possible, ${reserve}.`,
  }
}
