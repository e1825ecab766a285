// What differs between two lists, by Myers' algorithm.

const MOST_STEPS = 5_000_000

/** Hunks `[i, endI, j, endJ]` of `a` and `b`. Beyond `most` edits there is one coarse hunk. */
export function diff(a, b, most, onCoarse) {
  let [start, n, m] = [0, a.length, b.length]
  while (start < n && a[start] === b[start]) start++
  while (n > start && m > start && a[n - 1] === b[m - 1]) n--, m--
  const whole = [[start, n, start, m]]
  if (n === start || m === start) return whole
  const reach = [] // [d][k]: how far in `a` d edits get, of which k remove
  const adds = (d, k) => k === 0 || (k < d && reach[d - 1][k - 1] < reach[d - 1][k])
  const after = (d, k) => (d === 0 ? start : adds(d, k) ? reach[d - 1][k] : reach[d - 1][k - 1] + 1)
  for (let d = 0, steps = 0; d <= most && steps < MOST_STEPS; d++) {
    reach.push([])
    for (let k = 0; k <= d; k++) {
      let i = after(d, k)
      let j = i + d - 2 * k
      for (; i < n && j < m && a[i] === b[j]; i++, j++) steps++
      reach[d].push(i)
      if (i >= n && j >= m) return path(d, k)
    }
  }
  onCoarse()
  return whole

  function path(d, k) {
    const found = []
    for (; d > 0; d--) {
      const i = after(d, k)
      const j = i + d - 2 * k
      if (found[0]?.[0] !== i) found.unshift([i, i, j, j])
      if (adds(d, k)) found[0][2]--
      else found[0][0]--, k--
    }
    return found
  }
}
