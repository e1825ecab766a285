// What differs between two lists: E. Myers, An O(ND) Difference Algorithm and Its Variations, 1986.

const MOST_STEPS = 5_000_000

/**
 * Returns hunks `[i, endI, j, endJ]`: that part of `b` stands in place of that part of `a`.
 *
 * @param most how many edits to look for; beyond them `onCoarse` is called, and one hunk covers all that differs
 */
export function diff(a, b, most, onCoarse) {
  let [start, endA, endB] = [0, a.length, b.length]
  while (start < endA && a[start] === b[start]) start++
  while (endA > start && endB > start && a[endA - 1] === b[endB - 1]) [endA, endB] = [endA - 1, endB - 1]
  const whole = [[start, endA, start, endB]]
  if (endA === start || endB === start) return whole

  const reach = [] // [edits][removals]: how far in `a` one gets with them
  const lastAdds = (edits, removals) =>
    removals === 0 || (removals < edits && reach[edits - 1][removals - 1] < reach[edits - 1][removals])

  /** The positions in `a` and `b` right after the last edit. */
  function after(edits, removals) {
    const before = reach[edits - 1]
    const i = edits === 0 ? start : lastAdds(edits, removals) ? before[removals] : before[removals - 1] + 1
    return [i, i + edits - 2 * removals]
  }

  /** Walks back from the end, and joins edits that touch. */
  function hunks(edits, removals) {
    const found = []
    for (; edits > 0; edits--) {
      const [i, j] = after(edits, removals)
      if (found[0]?.[0] !== i) found.unshift([i, i, j, j])
      if (lastAdds(edits, removals)) {
        found[0][2]--
      } else {
        found[0][0]--
        removals--
      }
    }
    return found
  }

  for (let edits = 0, steps = 0; edits <= most && steps < MOST_STEPS; edits++) {
    reach.push([])
    for (let removals = 0; removals <= edits; removals++) {
      let [i, j] = after(edits, removals)
      for (; i < endA && j < endB && a[i] === b[j]; i++, j++) steps++
      reach[edits].push(i)
      if (i >= endA && j >= endB) return hunks(edits, removals)
    }
  }
  onCoarse()
  return whole
}
