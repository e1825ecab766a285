// JSON with line breaks. Its parts stay as they were written: a parser would change long numbers and drop names that stand twice.

const PARTS = /"(?:[^"\\]+|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g
const INDENT = '  '
const MOST_DEPTH = 50 // or the indentation fills the memory

/** The same JSON, a line for each entry; null when it is no JSON, or too deep. */
export function formatJson(text) {
  try {
    JSON.parse(text)
  } catch {
    return null
  }
  const out = []
  let depth = 0
  let before = ''
  const line = () => out.push('\n', INDENT.repeat(depth))
  for (const [part] of text.matchAll(PARTS)) {
    if (part === '}' || part === ']') {
      depth--
      if (before !== '{' && before !== '[') line()
    } else if (before === '{' || before === '[' || before === ',') {
      line()
    }
    out.push(part === ':' ? ': ' : part)
    if (part === '{' || part === '[') depth++
    if (depth > MOST_DEPTH) return null
    before = part
  }
  return out.join('')
}
