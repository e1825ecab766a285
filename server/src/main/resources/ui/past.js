// The last hour of all members. It outlives the view, and a restart of the node.

import { get } from './api.js'

export const HOUR = 3_600_000

/** `points` have a `time`, a running `number`, and `members`: a map from ids to figures. `leaders` are the changes of the leader. */
export const past = { points: [], leaders: [] }

export async function readPast() {
  const last = past.points.at(-1)
  const { now, times, members, leaders } = await get(`v1/cluster/history${last ? `?after=${last.time}` : ''}`)
  const isKept = ({ time }) => time > now - HOUR && time <= now // the node's clock may have been set back
  const joined = (old, more) => {
    const kept = old.filter(isKept)
    return [...kept, ...more.filter(({ time }) => time > (kept.at(-1)?.time ?? 0))]
  }
  const figuresAt = (member, i) => Object.fromEntries(Object.entries(member).map(([name, values]) => [name, values[i]]))
  past.leaders = joined(past.leaders, leaders)
  past.points = joined(past.points, times.map((time, i) => ({
    time, number: (last?.number ?? 0) + 1 + i, members: new Map(members.map(member => [member.id, figuresAt(member, i)])),
  })))
}
